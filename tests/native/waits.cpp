// The waits of C++, for with_worker.c.
#include <chrono>
#include <condition_variable>
#include <future>
#include <mutex>
#include <thread>

extern "C" void wait_in_way(int kind, int ms) {
    std::chrono::milliseconds span(ms);
    std::mutex mutex;
    std::unique_lock<std::mutex> lock(mutex);
    std::condition_variable never;
    std::promise<void> unkept;
    if (kind % 4 == 0) {
        std::this_thread::sleep_for(span);
    } else if (kind % 4 == 1) {
        never.wait_for(lock, span, [] { return false; });
    } else if (kind % 4 == 2) {
        never.wait_until(lock, std::chrono::system_clock::now() + span, [] { return false; });
    } else {
        unkept.get_future().wait_for(span);
    }
}
