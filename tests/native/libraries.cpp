// A correct exporter whose libraries allocate memory once and keep it until the process ends.
#include <waggle/exporter.h>

#include <curl/curl.h>
#include <openssl/ssl.h>
#include <postgresql/libpq-fe.h>
#include <sqlite3.h>

#include <locale>
#include <stdexcept>
#include <thread>

namespace {
struct Exporter {
    const wg_exporter_host *host;
    wg_exporter_ctx *ctx;
};

// None of these reaches a server: the socket's folder does not exist.
void use_libraries() {
    PQfinish(PQconnectdb("host=/nonexistent dbname=none"));
    CURL *curl = curl_easy_init();
    curl_easy_setopt(curl, CURLOPT_URL, "file:///dev/null");
    curl_easy_perform(curl);
    curl_easy_cleanup(curl);
    SSL_CTX_free(SSL_CTX_new(TLS_client_method()));
    sqlite3 *db = nullptr;
    sqlite3_open(":memory:", &db);
    sqlite3_exec(db, "CREATE TABLE t (a)", nullptr, nullptr, nullptr);
    sqlite3_close(db);
    try {
        throw std::runtime_error(std::locale("C").name());
    } catch (const std::exception &) {
    }
}

int32_t open_it(void *) {
    use_libraries();
    std::thread(use_libraries).join();
    return WG_EXPORTER_OK;
}

int32_t export_record(void *instance, const wg_exporter_record *record) {
    auto [host, ctx] = *static_cast<Exporter *>(instance);
    bool is_stored = host->sink_put(ctx, record->position, host->record_json(ctx, record)) == 0 &&
                     host->sink_flush(ctx) == 0;
    return is_stored ? host->acknowledge(ctx, record->position, {}) : WG_EXPORTER_RETRY;
}
} // namespace

const wg_exporter_plugin *waggle_exporter(uint32_t, uint32_t) {
    static wg_exporter_plugin plugin{};
    plugin.struct_size = sizeof plugin;
    plugin.name = plugin.version = "libraries";
    plugin.create = [](const wg_exporter_host *host, wg_exporter_ctx *ctx) -> void * {
        return new Exporter{host, ctx};
    };
    plugin.destroy = [](void *instance) { delete static_cast<Exporter *>(instance); };
    plugin.configure = plugin.close = [](void *) -> int32_t { return WG_EXPORTER_OK; };
    plugin.open = open_it;
    plugin.export_record = export_record;
    return &plugin;
}
