// Appends records to a file on a thread of its own. -DBUG=NAME plants the bug on the line with that
// comment.
#include <waggle/exporter.h>

#include <atomic>
#include <chrono>
#include <condition_variable>
#include <fcntl.h>
#include <mutex>
#include <string>
#include <thread>
#include <unistd.h>

enum { none, open_file, stale_view };
#ifndef BUG
#define BUG none
#endif

namespace {

constexpr size_t most_pending = 1 << 20;
constexpr int64_t second = 1000000000;

struct Journal {
    const wg_exporter_host *host;
    wg_exporter_ctx *ctx;
    std::string path, pending;
    std::mutex mutex;
    std::condition_variable changed;
    std::thread writer;
    int64_t last = -1;
    std::atomic<int64_t> durable{-1};
    bool is_due = false, is_closing = false;

    Journal(const wg_exporter_host *host, wg_exporter_ctx *ctx) : host(host), ctx(ctx) {}
    ~Journal() { stop(); }

    // What follows the last line break is left from a write that was cut short.
    static bool drop_partial_line(int fd) {
        off_t end = lseek(fd, 0, SEEK_END);
        char byte = 0;
        while (end > 0 && pread(fd, &byte, 1, end - 1) == 1 && byte != '\n') {
            end--;
        }
        return (end == 0 || byte == '\n') && ftruncate(fd, end) == 0;
    }

    bool sync_folder() const {
        int fd = ::open(path.substr(0, path.rfind('/')).c_str(), O_RDONLY);
        bool is_synced = fd >= 0 && fsync(fd) == 0;
        ::close(fd);
        return is_synced;
    }

    bool append(const std::string &lines) const {
        int fd = ::open(path.c_str(), O_RDWR | O_CREAT | O_APPEND, 0644); /* open_file */
        bool is_written = fd >= 0 && drop_partial_line(fd) &&
                          write(fd, lines.data(), lines.size()) == ssize_t(lines.size());
        if (is_written && fsync(fd) != 0) {
            is_written = false;
            fd = BUG == open_file ? -1 : fd;
        }
        ::close(fd);
        return is_written && sync_folder();
    }

    void write_batches() {
        std::unique_lock<std::mutex> lock(mutex);
        while (changed.wait(lock, [this] { return is_due || is_closing; }), is_due) {
            const char *first = pending.c_str();
            if (pending.empty() || append(pending)) {
                pending.clear();
                durable = last;
            } else {
                pending.reserve(2 * pending.capacity() < most_pending ? 2 * pending.capacity() : 0);
                volatile char shown =
                    *(BUG == stale_view ? first : pending.c_str()); /* stale_view */
                (void)shown;
                std::this_thread::sleep_for(std::chrono::milliseconds(10));
            }
            is_due = false;
            changed.notify_all();
        }
    }

    void flush() {
        std::unique_lock<std::mutex> lock(mutex);
        is_due = writer.joinable();
        changed.notify_all();
        changed.wait(lock, [this] { return !is_due; });
        if (durable >= 0) {
            host->acknowledge(ctx, durable, {});
        }
    }

    void stop() {
        if (writer.joinable()) {
            std::unique_lock<std::mutex> lock(mutex);
            is_closing = true;
            lock.unlock();
            changed.notify_all();
            writer.join();
            is_closing = false;
        }
    }
};

Journal &journal(void *instance) {
    return *static_cast<Journal *>(instance);
}

int32_t configure(void *instance) {
    Journal &j = journal(instance);
    wg_exporter_str given = j.host->args_json(j.ctx);
    std::string args(given.ptr, given.len);
    size_t from = args.find('/');
    j.path = args.substr(from, args.find('"', from) - from) + "/" +
             std::to_string(j.host->partition_id(j.ctx)) + ".ndjson";
    return WG_EXPORTER_OK;
}

int32_t open_it(void *instance) {
    Journal &j = journal(instance);
    j.writer = std::thread(&Journal::write_batches, &j);
    return j.host->schedule(j.ctx, 1, second);
}

int32_t export_record(void *instance, const wg_exporter_record *record) {
    Journal &j = journal(instance);
    std::lock_guard<std::mutex> lock(j.mutex);
    if (j.pending.size() > most_pending) {
        return WG_EXPORTER_RETRY;
    }
    wg_exporter_str json = j.host->record_json(j.ctx, record);
    j.pending.append(json.ptr, json.len).append("\n");
    j.last = record->position;
    return WG_EXPORTER_OK;
}

int32_t on_timer(void *instance, uint32_t timer) {
    journal(instance).flush();
    return journal(instance).host->schedule(journal(instance).ctx, timer, second);
}

int32_t close_it(void *instance) {
    journal(instance).flush();
    journal(instance).stop();
    return WG_EXPORTER_OK;
}

} // namespace

const wg_exporter_plugin *waggle_exporter(uint32_t major, uint32_t) {
    static const wg_exporter_plugin plugin = {
        sizeof plugin,
        WG_EXPORTER_ABI_MAJOR,
        WG_EXPORTER_ABI_MINOR,
        0,
        "journal",
        "1",
        [](const wg_exporter_host *host, wg_exporter_ctx *ctx) -> void * {
            return new Journal(host, ctx);
        },
        [](void *instance) { delete &journal(instance); },
        configure,
        open_it,
        export_record,
        on_timer,
        close_it,
        nullptr,
        nullptr};
    return major == WG_EXPORTER_ABI_MAJOR ? &plugin : nullptr;
}
