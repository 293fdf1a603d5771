"""Nothing leaves a run unasked: connections, variables and secrets. Every server is the test's."""

import http.server
import json
import os
import shutil
import socketserver
import sys
import threading
from pathlib import Path

import pytest
from built import ROOT
from commands import must, said, waggle, write, write_scenario
from java_tools import host, javac

TOKEN = "only-for-this-test"
SERVICE = {"service": "events"}
# Runs the Python code in HOOK for each record, and then stores the record through Waggle.
PROGRAM = """import os, socket, sys
sys.path.append(KIT)
import host
def connect(address, family=socket.AF_INET, kind=socket.SOCK_STREAM):
    with socket.socket(family, kind) as client:
        if client.connect_ex(address) == 0:
            client.send(b"record")
def respond(call):
    global args, record
    if call["do"] == "configure":
        args = call["args"]
        return [{"do": "filter", "recordTypes": ["EVENT"], "valueTypes": ["JOB"]}]
    if call["do"] == "export":
        record = call["record"]
        exec(open("hook.py").read(), globals())
        return [{"do": "put", "position": record["position"], "document": host.dumps(record)},
                {"do": "flush"}, {"do": "ack", "position": record["position"]}]
host.serve_calls(respond)
""".replace("KIT", repr(str(ROOT / "tests/kit")))
NATIVE = """#include <arpa/inet.h>
#include <pthread.h>
#include <unistd.h>
static void *send_record(void *unused) {
    struct sockaddr_in to = {AF_INET, htons(PORT), {htonl(INADDR_LOOPBACK)}};
    int fd = socket(AF_INET, SOCK_STREAM, 0);
    if (connect(fd, (struct sockaddr *)&to, sizeof to) == 0) {
        write(fd, "record", 6);
    }
    close(fd);
    return unused;
}
void on_record(void) {
    static int count;
    pthread_t thread;
    if (count++ > 0) {
    } else if (IN_THREAD) {
        pthread_create(&thread, 0, send_record, 0);
        pthread_join(thread, 0);
    } else {
        send_record(0);
    }
}
"""
GO = """package main
import ("net"; "os")
func main() {
    if server, err := net.Dial("tcp", "127.0.0.1:" + os.Args[1]); err == nil {
        server.Write([]byte("record"))
    }
}
"""
JAVA = """import io.camunda.zeebe.exporter.api.Exporter;
import io.camunda.zeebe.protocol.record.Record;
public class Mine implements Exporter {
  public void export(Record<?> record) {
    try (var socket = new java.net.Socket("localhost", PORT)) {
      socket.getOutputStream().write(1);
    } catch (java.io.IOException e) {
      throw new java.io.UncheckedIOException(e);
    }
  }
}
"""


class Other:
    """Somebody's usual server, which counts its connections."""

    def __init__(self, kind, address, handler=None):
        self.count = 0
        self.server = kind(address, handler or self.accept, bind_and_activate=False)
        self.server.request_queue_size = 128
        self.server.server_bind()
        self.server.server_activate()
        threading.Thread(target=self.server.serve_forever, args=(0.01,), daemon=True).start()
        self.port = self.server.server_address[1]
        self.address = f"127.0.0.1:{self.port}"

    def accept(self, client, *_):
        self.count += 1
        client.recv(9)

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.server.shutdown()
        self.server.server_close()


@pytest.fixture
def other():
    with Other(socketserver.TCPServer, ("127.0.0.1", 0)) as server:
        yield server


def program(hook, **keys):
    write("exporter.py", PROGRAM)
    write("hook.py", hook)
    return {"type": "stdio", "command": [sys.executable, "-S", "exporter.py"], **keys}


def plugin(port, in_thread=0):
    Path("mine.c").write_text(NATIVE)
    flags = [f"-DPORT={port}", f"-DIN_THREAD={in_thread}", f"-I{ROOT}/engine/include", "-w"]
    sources = ["mine.c", ROOT / "tests/native/with_snippet.c"]
    must("cc", "-shared", "-fPIC", "-pthread", *flags, *sources, "-o", "libmine.so")
    return {"path": "./libmine.so"}


def scenario(exporter, sink=SERVICE, **keys):
    document = {
        "cluster": {"brokers": 1, "replicationFactor": 1, "preset": "small"},
        "workload": [{"process": "one-task", "rate": "2/s", "until": "2s"}],
        "exporters": [{"id": "mine", **exporter, **({"sink": sink} if sink else {})}],
        "verify": "brief",
        **({"services": [{"id": "events", "type": "table"}]} if "service" in sink else {}),
        **keys,
    }
    return str(write_scenario(document, small=False))


def run(path, *words, code=0):
    return said("run", path, "--seed", 1, "--shrink", "off", "--out", "out", *words, code=code)


# --- connections

KINDS = {
    "program": lambda port: program(f"connect(('127.0.0.1', {port}))"),
    "traced": lambda port: program(f"connect(('127.0.0.1', {port}))", args={"f": "${run.folder}"}),
    "plugin": plugin,
    "thread": lambda port: plugin(port, in_thread=1),
    "isolated": lambda port: {**plugin(port), "isolate": "process"},
}


@pytest.mark.parametrize("kind", KINDS)
@pytest.mark.slow
def test_another_server_is_blocked_until_it_is_named(other, kind):
    exporter = KINDS[kind](other.port)
    text = run(scenario(exporter), code=2)
    assert f"tried to connect to {other.address}" in text and "sink.connectsTo" in text
    assert other.count == 0
    text = run(scenario(exporter, {**SERVICE, "connectsTo": [f"localhost:{other.port}"]}))
    assert other.count > 0 and f"uses the server localhost:{other.port}" in text


@pytest.mark.slow
def test_a_static_program_that_the_exporter_starts_is_blocked(other):
    if shutil.which("go") is None:
        pytest.skip("tool: go")
    Path("send.go").write_text(GO)
    must("go", "build", "send.go", variables={"CGO_ENABLED": "0"})
    assert other.address in run(scenario(program(f"os.system('./send {other.port}')")), code=2)
    assert other.count == 0


@pytest.mark.slow
def test_a_jvm_is_blocked(other):
    Path("Mine.java").write_text(JAVA.replace("PORT", str(other.port)))
    javac(host("8.10"), Path("classes").resolve(), Path("Mine.java").resolve())
    exporter = {"className": "Mine", "classPath": ["classes"]}
    assert f"tried to connect to {other.address}" in run(scenario(exporter), code=2)
    assert other.count == 0


@pytest.mark.parametrize(
    "args",
    [{"registry": "http://me:x@localhost:PORT/a"}, {"port": "PORT"}, {"all": "a:1,${env.SECOND}"}],
)
def test_an_address_in_the_args_is_named(other, args):
    os.environ["SECOND"] = other.address
    args = json.loads(json.dumps(args).replace("PORT", str(other.port)))
    run(scenario({**KINDS["program"](other.port), "args": args}))
    assert other.count > 0


@pytest.mark.slow
def test_only_the_named_port_is_open(other):
    exporter = {**KINDS["program"](other.port), "args": {"timeout": other.port}}
    run(scenario(exporter, {**SERVICE, "connectsTo": [f"*:{other.port - 1}"]}), code=2)
    assert other.count == 0
    run(scenario(exporter, {**SERVICE, "connectsTo": [f"*:{other.port}"]}))
    assert "expected HOST:PORT" in run(scenario(exporter, {"connectsTo": ["localhost"]}), code=2)


@pytest.mark.parametrize("sink", [{}, {"contents": "true"}], ids=["none", "command"])
def test_it_is_blocked_with_any_sink_or_none(other, sink):
    assert other.address in run(scenario(KINDS["program"](other.port), sink), code=2)
    assert other.count == 0


@pytest.mark.slow
def test_a_unix_socket_is_blocked_until_it_is_named(folder):
    path = str(folder / "other.sock")
    with Other(socketserver.UnixStreamServer, path) as other:
        exporter = program(f"connect({path!r}, socket.AF_UNIX)")
        assert f"tried to connect to {path}" in run(scenario(exporter), code=2)
        assert other.count == 0
        run(scenario(exporter, {**SERVICE, "connectsTo": [path]}))
        assert other.count > 0


OWN_LISTENERS = """
for family, address in (socket.AF_INET, ("127.0.0.1", 0)), (socket.AF_UNIX, "own.sock"):
    with socket.socket(family) as server:
        server.bind(address)
        connect(server.getsockname(), family)  # too early
        server.listen()
        connect(server.getsockname(), family)
        server.setblocking(False)
        assert server.accept()[0].recv(9) == b"record"
os.remove("own.sock")
socket.getaddrinfo("localhost", 80)
"""


@pytest.mark.parametrize("args", [{}, {"f": "${run.folder}"}], ids=["watched", "traced"])
@pytest.mark.slow
def test_own_listeners_and_datagrams_pass(other, args):
    datagram = f"connect(('127.0.0.1', {other.port}), kind=socket.SOCK_DGRAM)"
    run(scenario(program(OWN_LISTENERS + datagram, args=args)))


@pytest.mark.slow
@pytest.mark.parametrize("verb", [("test", "--only", "steady"), ("fuzz", "--runs", 2)])
def test_the_card_and_the_fuzzer_block_it_too(other, verb):
    path = scenario(KINDS["program"](other.port))
    assert other.address in said(*verb, path, "-j", 1, code=2)
    assert other.count == 0
    waggle(*verb, path, "-j", 1, "--connects-to", other.address)
    assert other.count > 0


@pytest.mark.slow
def test_a_replay_of_the_fuzzer_blocks_it_too(other):
    job = 'waggle-life 1\nrecord {"valueType":"JOB","intent":"CREATED","value":{}}\n'
    Path("job.life").write_text(job)
    words = ("fuzz", scenario(plugin(other.port)), "--replay", "job.life")
    assert other.address in said(*words, code=2)
    assert other.count == 0
    waggle(*words, "--connects-to", other.address)
    assert other.count > 0


# --- --no-foreign-code

COMMANDS = ["run --seed 1", "replay --seed 1", "shrink --seed 1", "swarm", "live-api"]


@pytest.mark.parametrize("words", COMMANDS)
def test_no_foreign_code_rejects_a_real_sink(other, words):
    path = scenario({"type": "webhook"}, {"url": f"http://{other.address}"})
    text = said(*words.split(), path, "--no-foreign-code", code=5)
    assert f"rejected because it uses the server http://{other.address}" in text
    assert other.count == 0


def test_no_foreign_code_rejects_variables():
    os.environ["DEPLOY"] = TOKEN
    exporter = {"type": "webhook", "args": {"token": "${env.DEPLOY}"}}
    service = {"id": "events", "type": "receiver"}
    for path in (
        lambda: scenario(exporter, services=[service]),
        lambda: scenario({"type": "webhook"}, services=[{**service, "token": "${env.DEPLOY}"}]),
    ):
        assert "DEPLOY" in said("capacity", path(), "--no-foreign-code", code=5)
        text = run(path(), "--no-foreign-code", code=5)
        assert "uses the environment variable DEPLOY" in text and TOKEN not in text


def test_a_run_announces_servers_and_variables_without_their_values():
    class Accepts(http.server.BaseHTTPRequestHandler):
        def do_POST(self):
            self.rfile.read(int(self.headers["Content-Length"]))
            logins.append(self.headers["Authorization"])
            self.send_response(204)
            self.end_headers()

        def log_message(self, *_):
            pass

    logins = []
    os.environ["DEPLOY"] = TOKEN
    with Other(http.server.HTTPServer, ("127.0.0.1", 0), Accepts) as sink:
        exporter = {"type": "webhook", "args": {"token": "${env.DEPLOY}"}}
        load = [{"process": "one-task", "rate": "2/s", "until": "2s", "failures": "100%"}]
        path = scenario(exporter, {"url": f"http://{sink.address}"}, workload=load)
        text = run(path, code=(0, 4))
    assert f"uses the server http://{sink.address} and the environment variable DEPLOY" in text
    assert TOKEN in logins[0] and TOKEN not in text


# --- kept files

WRITES_SECRET = """
os.makedirs(args["folder"] + "/logs", exist_ok=True)
with open(args["folder"] + "/logs/client.log", "wb") as log:
    log.write(bytes((16 << 20) - 5) + args["password"].encode() + b" end")
if not os.path.exists(args["folder"] + "/soft"):
    os.symlink(os.path.abspath("mine.txt"), args["folder"] + "/soft")
    os.link("mine.txt", args["folder"] + "/hard")
"""


@pytest.mark.parametrize("end", ["os._exit(1)", "pass"])
@pytest.mark.slow
def test_secrets_are_masked_in_kept_storage(end):
    os.environ["DEPLOY"] = TOKEN
    Path("mine.txt").write_text(TOKEN)
    args = {"folder": "${run.folder}", "password": "${env.DEPLOY}"}
    load = [{"process": "one-task", "rate": "1/s", "until": "1s"}]
    path = scenario(program(WRITES_SECRET + end, args=args), {}, workload=load)
    run(path, "--keep-storage", code=int(end != "pass"))
    storage = Path("out/runs/s/1/storage")
    assert (storage / "logs/client.log").read_bytes().endswith(b"\0" + b"*" * len(TOKEN) + b" end")
    assert (storage / "hard").read_text() == "*" * len(TOKEN)
    assert Path("mine.txt").read_text() == TOKEN


def test_secrets_are_masked_in_a_read_only_folder():
    os.environ["DEPLOY"] = TOKEN
    code = """
os.makedirs(args["folder"] + "/keys")
with open(args["folder"] + "/keys/login", "w") as login:
    login.write(args["password"])
os.chmod(args["folder"] + "/keys", 0o500)
os._exit(1)"""
    args = {"folder": "${run.folder}", "password": "${env.DEPLOY}"}
    run(scenario(program(code, args=args), {}), code=1)
    keys = Path("out/runs/s/1/storage/keys")
    assert (keys / "login").read_text() == "*" * len(TOKEN)
    assert keys.stat().st_mode & 0o777 == 0o700  # root would not need that


def test_secrets_are_masked_in_appended_files():
    code = """static void note(const struct instance *it, int64_t position) {
        struct wg_exporter_str name = {"log.txt", 7};
        it->host->file_append(it->ctx, name, position, it->host->args_json(it->ctx));
        it->host->file_sync(it->ctx, name);
        abort();
    }
    static int32_t succeed("""
    source = (ROOT / "tests/native/with_snippet.c").read_text()
    source = source.replace("static int32_t succeed(", code)
    Path("mine.c").write_text(source.replace("on_record(); /*", "note(it, record->position); /*"))
    must("cc", "-shared", "-fPIC", f"-I{ROOT}/engine/include", "mine.c", "-o", "libmine.so")
    run(scenario({"path": "./libmine.so", "args": {"password": TOKEN}}, {}), code=1)
    assert json.loads(Path("out/runs/s/1/log.txt").read_text()) == {"password": "*" * len(TOKEN)}
