// The waits of Rust, for with_worker.c.
use std::sync::{mpsc, Condvar, Mutex};
use std::time::Duration;

#[no_mangle]
pub extern "C" fn wait_in_way(kind: i32, ms: i32) {
    let span = Duration::from_millis(ms as u64);
    let (mutex, (_sender, receiver)) = (Mutex::new(()), mpsc::channel::<()>());
    match kind % 3 {
        0 => std::thread::sleep(span),
        1 => drop(Condvar::new().wait_timeout_while(mutex.lock().unwrap(), span, |_| true)),
        _ => drop(receiver.recv_timeout(span)),
    }
}
