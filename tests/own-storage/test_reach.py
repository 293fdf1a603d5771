"""An exporter reaches only the servers and existing files that its entry names. All of them are
the test's."""

import http.server
import os
import shutil
import socketserver
import struct
from pathlib import Path

import pytest
from built import ROOT, WAGGLE
from commands import must, said, waggle
from java_tools import host, javac
from test_nothing_leaves import SERVICE, Other, program, run, scenario

MINE = "the user's own line\n"
HEADERS = """arpa/inet.h dlfcn.h errno.h fcntl.h pthread.h spawn.h stdio.h stdlib.h string.h
    sys/stat.h sys/syscall.h sys/wait.h unistd.h"""
JOB = 'waggle-life 1\nrecord {"valueType":"JOB","intent":"CREATED","value":{}}\n'
# Sends a few bytes to the port in its argument, and appends to mine.txt.
CLIENT = """#include <arpa/inet.h>
#include <fcntl.h>
#include <stdlib.h>
#include <unistd.h>
int main(int count, char **words) {
    struct sockaddr_in to = {AF_INET, htons(atoi(words[1])), {htonl(INADDR_LOOPBACK)}};
    int fd = socket(AF_INET, SOCK_STREAM, 0);
    write(open("mine.txt", O_WRONLY | O_APPEND), "record", 6);
    return connect(fd, (struct sockaddr *)&to, sizeof to) != 0 || write(fd, "record", 6) != 6;
}
"""


@pytest.fixture
def other():
    with Other(socketserver.TCPServer, ("127.0.0.1", 0)) as server:
        yield server


@pytest.fixture
def mine(folder):
    path = folder.resolve() / "mine.txt"
    path.write_text(MINE)
    return path


def plugin(code, *flags, start="", before=""):
    """It runs `code` for its first record, and `start` when it is loaded."""
    lines = [f"#include <{name}>" for name in HEADERS.split()] + [before]
    lines += [f"__attribute__((constructor)) static void start(void) {{ {start} }}"]
    lines += [f"void on_record(void) {{ static int count; if (count++ == 0) {{ {code} }} }}"]
    Path("mine.c").write_text("\n".join(lines))
    sources = ["mine.c", ROOT / "tests/native/with_snippet.c", f"-I{ROOT}/engine/include"]
    must("cc", "-shared", "-fPIC", "-D_GNU_SOURCE", "-w", *flags, *sources, "-o", "libmine.so")
    return {"path": "./libmine.so"}


# --- servers


def test_the_same_port_on_another_address_is_another_server(other):
    with Other(socketserver.TCPServer, ("127.0.0.2", other.port)) as usual:
        hook = f"connect(('127.0.0.1', int(args['port']))); connect(('127.0.0.2', {other.port}))"
        exporter = program(hook, args={"port": "${sink.port}"})
        text = run(scenario(exporter, {"proxy": other.address}), code=2)
        assert f"tried to connect to 127.0.0.2:{other.port}" in text and usual.count == 0


@pytest.mark.slow
def test_a_host_and_a_port_in_separate_args_name_a_server():
    with Other(socketserver.TCPServer, ("127.0.0.2", 0)) as other:
        hook = f"connect(('127.0.0.2', {other.port}))"
        run(scenario(program(hook, args={"host": "127.0.0.3", "port": other.port}), {}), code=2)
        assert other.count == 0
        run(scenario(program(hook, args={"host": "127.0.0.2", "port": other.port}), {}))
        assert other.count > 0


@pytest.mark.slow
def test_an_address_may_be_the_start_of_another(other):
    exporter = program(f"connect(('127.0.0.1', {other.port}))")
    longer = f"/run/{other.address}.sock"
    run(scenario(exporter, {"connectsTo": [longer]}), code=2)
    run(scenario(exporter, {"connectsTo": [longer, other.address]}))
    assert other.count > 0


@pytest.mark.slow
def test_a_folder_names_the_socket_of_postgresql(folder):
    path = str(folder / ".s.PGSQL.5432")
    with Other(socketserver.UnixStreamServer, path) as other:
        hook = f"connect({path!r}, socket.AF_UNIX)"
        run(scenario(program(hook, args={"lookup": f"host={folder}/other"})), code=2)
        assert other.count == 0
        run(scenario(program(hook, args={"lookup": f"dbname=customers host={folder}"})))
        assert other.count > 0


@pytest.mark.slow
def test_a_second_database_can_be_listed(folder):
    if shutil.which("redis-server") is None:
        pytest.skip("tool: redis-server")
    path = str(folder / "redis.sock")
    with Other(socketserver.UnixStreamServer, path) as second:
        exporter = program(f"connect({path!r}, socket.AF_UNIX)", args={"url": "${sink.url}"})
        assert path in run(scenario(exporter, {"database": "redis"}), code=2)
        assert second.count == 0
        run(scenario(exporter, {"database": "redis", "connectsTo": [path]}), code=4)
        assert second.count > 0


def kafka_metadata(*ports):
    """A response of version 0, without topics."""
    nodes = (struct.pack(">ih9si", i, 9, b"127.0.0.1", port) for i, port in enumerate(ports))
    body = struct.pack(">ii", 1, len(ports)) + b"".join(nodes) + bytes(4)
    return struct.pack(">i", len(body)) + body


ASKS_FOR_METADATA = """
with socket.create_connection(("127.0.0.1", int(args["port"]))) as broker:
    broker.sendall(bytes.fromhex("0000000f 0003 0000 00000001 0001 61 00000000"))
    broker.recv(999)
"""


@pytest.mark.slow
def test_only_what_a_cluster_has_advertised_is_open(other):
    def respond(client, *_):
        if client.recv(99):
            client.sendall(kafka_metadata(broker.port, other.port))

    with (
        Other(socketserver.TCPServer, ("127.0.0.1", 0), respond) as broker,
        Other(socketserver.TCPServer, ("127.0.0.1", 0)) as usual,
    ):
        for server, code in (other, (0, 4)), (usual, 2):
            hook = ASKS_FOR_METADATA + f"connect(('127.0.0.1', {server.port}))"
            exporter = program(hook, args={"port": "${sink.port}"})
            text = run(scenario(exporter, {"proxy": broker.address}), "--verbose", code=code)
            assert server is usual or "several servers" in text, text
        assert other.count > 0 and usual.count == 0


def test_a_thread_that_aborts_after_a_blocked_connection_is_not_blamed(other):
    connects = f"""void *send_record(void *unused) {{
        struct sockaddr_in to = {{AF_INET, htons({other.port}), {{htonl(INADDR_LOOPBACK)}}}};
        if (connect(socket(AF_INET, SOCK_STREAM, 0), (void *)&to, sizeof to) != 0) abort();
    }}"""
    code = "pthread_t it; pthread_create(&it, 0, send_record, 0); pthread_join(it, 0);"
    exporter = plugin(code, before=connects)
    assert f"tried to connect to {other.address}" in run(scenario(exporter, {}), code=2)


STARTS = {
    "system": 'system("./client PORT");',
    "popen": 'pclose(popen("./client PORT", "r"));',
    "spawn": """pid_t child;
        posix_spawn(&child, "./client", 0, 0, (char *[]){"client", "PORT", 0}, environ);
        waitpid(child, 0, 0);""",
    "vfork": """pid_t child = vfork();
        if (child == 0) _exit(execl("./client", "client", "PORT", (char *)0));
        waitpid(child, 0, 0);""",
}


@pytest.mark.parametrize("start", STARTS)
def test_the_child_of_a_shared_object_is_guarded(other, mine, start):
    Path("client.c").write_text(CLIENT)
    must("cc", "-w", "client.c", "-o", "client")
    exporter = plugin(STARTS[start].replace("PORT", str(other.port)))
    assert f"tried to connect to {other.address}" in run(scenario(exporter, {}), code=2)
    assert other.count == 0 and mine.read_text() == MINE
    run(scenario(exporter, {"connectsTo": [other.address], "writesTo": ["mine.txt"]}))
    assert other.count > 0 and "record" in mine.read_text()


def test_so_is_one_that_its_constructor_starts(mine):
    run(scenario(plugin("", start='system("echo record >> mine.txt; echo > new");'), {}))
    assert mine.read_text() == MINE and Path("new").exists()


GO_PLUGIN = """package main
import "C"
import "os"
//export on_record
func on_record() { os.WriteFile("mine.txt", []byte("record"), 0o600) }
func main() {}
"""


@pytest.mark.slow
def test_a_shared_object_in_go_is_guarded(mine):
    if shutil.which("go") is None:
        pytest.skip("tool: go")
    Path("go.mod").write_text("module mine\n")
    Path("mine.go").write_text(GO_PLUGIN)
    shutil.copy(ROOT / "tests/native/with_snippet.c", ".")
    flags = {"CGO_CFLAGS": f"-I{ROOT}/engine/include", "CGO_ENABLED": "1"}
    must("go", "build", "-buildvcs=false", "-buildmode=c-shared", "-o", "lib.so", variables=flags)
    run(scenario({"path": "./lib.so"}, {}))
    assert mine.read_text() == MINE
    run(scenario({"path": "./lib.so"}, {"writesTo": ["mine.txt"]}))
    assert mine.read_text() == "record"


# --- proxy variables

POSTS = """
import urllib.request
for url in args["url"], *args.get("more", []):
    urllib.request.urlopen(url, b"[]", timeout=10).close()
"""


class Recorder(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        self.server.paths.add(self.path)
        self.rfile.read(2)
        self.send_response(204)
        self.end_headers()

    def log_message(self, *_):
        pass


@pytest.mark.slow
def test_an_inherited_proxy_gets_nothing_until_it_is_named_and_never_the_records():
    topic = [{"id": "events", "type": "topic"}]
    with (
        Other(http.server.HTTPServer, ("127.0.0.1", 0), Recorder) as proxy,
        Other(http.server.HTTPServer, ("127.0.0.2", 0), Recorder) as registry,
    ):
        proxy.server.paths, registry.server.paths = set(), set()
        os.environ |= {"http_proxy": f"http://{proxy.address}", "no_proxy": "localhost"}
        url = f"http://127.0.0.2:{registry.port}/schemas"
        exporter = program(POSTS, args={"url": "${sink.url}", "more": [url]})
        run(scenario(exporter, services=topic))
        assert not proxy.server.paths and registry.server.paths == {"/schemas"}
        run(scenario(exporter, {**SERVICE, "connectsTo": [proxy.address]}, services=topic))
        assert proxy.server.paths == {url}


@pytest.mark.parametrize("isolate", ["none", "process"])
def test_a_shared_object_sees_no_inherited_proxy(other, isolate):
    os.environ["HTTPS_PROXY"] = f"http://{other.address}"
    exporter = {**plugin('if (getenv("HTTPS_PROXY")) abort();'), "isolate": isolate}
    run(scenario(exporter, {}))
    run(scenario(exporter, {"connectsTo": [other.address]}), code=1)


def test_a_proxy_is_not_named_by_a_longer_port(other):
    os.environ["https_proxy"] = f"http://{other.address[:-1]}"
    exporter = program("assert 'https_proxy' not in os.environ")
    run(scenario(exporter, {"connectsTo": [other.address]}))


SETS_VARIABLES = """void set_variables(void) {
    static char name[32];
    static int count;
    for (int i = 0; i < 100; i++) {
        sprintf(name, "NEW_%d", count++);
        setenv(name, "1", 1);
    }
    if (getenv("https_proxy") || !getenv("PATH")) abort();
}
void replace_variables(void) {
    putenv(strdup(" OWN=not for free()") + 1);
    setenv("no_proxy", "example.org", 1);
}"""


@pytest.mark.parametrize("code", ["set_variables();", "replace_variables();"])
def test_a_shared_object_may_set_variables_while_a_proxy_is_hidden(other, code):
    os.environ |= {"https_proxy": f"http://{other.address}", "OWN": "inherited"}
    os.environ["MALLOC_PERTURB_"] = "165"
    path = scenario(plugin(code, before=SETS_VARIABLES), {})
    run(path, "--repeat", "100%")  # both runs are in one process


# --- files

APPENDS = "open('mine.txt', 'a').write('record')"
APPENDS_IN_C = 'FILE *f = fopen("mine.txt", "a"); if (!f) abort(); fputs("record", f); fclose(f);'
WRITERS = {
    "program": lambda: program(APPENDS),
    "traced": lambda: program(APPENDS, args={"f": "${run.folder}"}),
    "child": lambda: program("assert os.system('echo record >> mine.txt') == 0"),
    "plugin": lambda: plugin(APPENDS_IN_C),
    "isolated": lambda: {**plugin(APPENDS_IN_C), "isolate": "process"},
}


@pytest.mark.parametrize("kind", WRITERS)
@pytest.mark.slow
def test_an_existing_file_is_unchanged_until_it_is_listed(mine, kind):
    exporter = WRITERS[kind]()
    text = run(scenario(exporter, {}), code=2)
    assert f"tried to change {mine}" in text and f"`writesTo: [{mine}]`" in text
    assert mine.read_text() == MINE
    run(scenario(exporter, {"writesTo": [str(mine)]}))
    assert "record" in mine.read_text()


CHANGES = """
    int denied = (open("mine.txt", O_RDWR) < 0) + (openat(AT_FDCWD, "link", O_WRONLY) < 0);
    denied += (creat("mine.txt", 0600) < 0) + (fopen("mine.txt", "r+") == NULL);
    denied += (open("mine.txt", atoi("1")) < 0) + (open64("mine.txt", O_RDONLY | O_TRUNC) < 0);
    denied += (truncate("mine.txt", 0) < 0) + (unlink("mine.txt") < 0) + (remove("mine.txt") < 0);
    close(creat("new", 0600));
    denied += (rename("new", "mine.txt") < 0) + (rename("mine.txt", "moved") < 0);
    if (denied != 11 || errno != EACCES || open("mine.txt", O_RDONLY | O_CREAT, 0600) < 0) abort();
    if (open("mine.txt", O_WRONLY | O_CREAT | O_EXCL, 0600) >= 0 || errno != EEXIST) abort();
    if (!fopen("new", "w") || rename("new", "newer") < 0 || unlink("newer") < 0) abort();
    if (!fopen("/dev/null", "w") || !fopen("/dev/stderr", "a")) abort();
    if (!fopen("/proc/self/comm", "w") || !fopen("target/lock", "w")) abort();
"""
ISOLATIONS = pytest.mark.parametrize(
    "keys", [{}, {"isolate": "process"}, {"isolate": "process", "args": {"f": "${run.folder}"}}]
)


@ISOLATIONS
def test_every_change_is_denied_which_ends_no_run(mine, keys):
    Path("link").symlink_to(mine)
    Path("target").mkdir()
    for name in "CACHEDIR.TAG", "lock":
        Path("target", name).touch()
    exporter = plugin(CHANGES, "-O1", "-D_FORTIFY_SOURCE=2")
    assert "mine.txt" not in run(scenario({**exporter, **keys}, {}))
    assert mine.read_text() == MINE


@pytest.mark.parametrize(
    ("args", "is_named"),
    [
        ({"to": "data/a b.txt"}, True),
        ({"to": "file:data?mode=a"}, True),
        ({"to": "${env.DATA}"}, True),
        ({"to": "./data"}, True),
        ({"directory": "data"}, True),
        ({"spool": {"outputPaths": ["other", "data"]}}, True),
        ({"options": ["--out-dir", "data"]}, True),
        ({"path": "."}, False),
        ({"table": "data", "profile": "data"}, False),
        ({"options": "--dir other --table data"}, False),
    ],
)
def test_a_path_in_the_args_is_named(folder, args, is_named):
    os.environ["DATA"] = str(folder / "data")
    Path("data").mkdir()
    Path("data/a b.txt").touch()
    exporter = program("open('data/a b.txt', 'a').write('record')", args=args)
    run(scenario(exporter, {}), code=0 if is_named else 2)
    assert bool(Path("data/a b.txt").read_text()) == is_named


@pytest.mark.slow
def test_a_file_that_appears_during_a_run_is_not_the_exporters():
    def create(client, *_):
        Path("mine.txt").write_text(MINE)
        client.send(b"done")

    with Other(socketserver.TCPServer, ("127.0.0.1", 0), create) as service:
        hook = f"socket.create_connection(('127.0.0.1', {service.port})).recv(9)\n{APPENDS}"
        assert "mine.txt" in run(scenario(program(hook), {"connectsTo": [service.address]}), code=2)
    run(scenario(program("open('mine.txt', 'w')"), {}), code=2)
    assert Path("mine.txt").read_text() == MINE


@pytest.mark.slow
def test_a_file_that_clear_creates_must_be_named_too():
    Path("reset").write_text("rm -f mine.txt; touch mine.txt")
    assert "writesTo" in run(scenario(program(APPENDS), {"clear": "sh reset"}), code=2)
    run(scenario(program(APPENDS), {"clear": "sh reset mine.txt"}), code=(0, 4))
    assert "record" in Path("mine.txt").read_text()


@pytest.fixture
def attributes():
    try:
        os.setxattr(".", "user.test", b"")
    except OSError:
        pytest.skip("platform: no extended attributes")


KEEPS_FOLDERS = """
    int denied = (rename("data", "moved") < 0) + (rename("empty", "moved") < 0);
    denied += (rmdir("empty") < 0) + (remove("empty") < 0);
    link("data/real", "alias");
    denied += open("alias", O_WRONLY) < 0;
    if (denied != 5 || errno != EACCES) abort();
    if (rename("named", "aside") < 0 || rename("aside", "named") < 0) abort();
"""
# Replaces the folder `done` of the previous run.
PUBLISHES = """
    char folder[] = "newXXXXXX", file[] = "newXXXXXX";
    if (access("done", F_OK) == 0) {
        if (rename("done", "old") < 0 || unlink("old/in/a") < 0) abort();
        if (rmdir("old/in") < 0 || rmdir("old") < 0) abort();
    }
    if (!mkdtemp(folder) || rename(folder, "next") < 0 || mkdir("next/in", 0700) < 0) abort();
    if (write(mkstemp(file), "record", 6) < 0 || link(file, "next/in/a") < 0) abort();
    if (unlink(file) < 0 || rename("next", "done") < 0 || !fopen("done/in/a", "a")) abort();
"""


@ISOLATIONS
def test_only_its_own_and_named_folders_can_be_moved(attributes, keys):
    for name in "data", "empty", "named":
        Path(name).mkdir()
    Path("data/real").write_text(MINE)
    Path("named/file").touch()
    args = {"table": "data", "path": "named", **keys.get("args", {})}
    path = scenario({**plugin(KEEPS_FOLDERS + PUBLISHES), **keys, "args": args}, {})
    run(path)
    run(path)
    Path("done/in/real").write_text(MINE)
    run(path, code=(1, 2))
    assert Path("data/real").read_text() == Path("done/in/real").read_text() == MINE


LOGS = """
import logging.handlers
log = logging.handlers.RotatingFileHandler("exporter.log", maxBytes=50, backupCount=2)
log.handleError = lambda _: os._exit(1)
log.emit(logging.makeLogRecord({"msg": "exported a record"}))
log.close()
"""


@pytest.mark.slow
def test_a_file_logger_passes_twice_but_not_once_its_file_is_somebody_elses(attributes):
    path = scenario(program(LOGS), {})
    run(path)
    run(path)
    Path("exporter.log").write_text(MINE)
    assert "exporter.log" in run(path, code=2)
    assert Path("exporter.log").read_text() == MINE


TOLERATES = f"try: {APPENDS}\nexcept PermissionError: pass\n"


def test_an_empty_sink_is_explained(mine):
    exporter = program(TOLERATES, args={"flder": "${run.folder}"})
    text = run(scenario(exporter, {"contents": "cat ${run.folder}/a; true"}), code=(2, 4))
    assert f"`writesTo: [{mine}]`" in text and mine.read_text() == MINE


def test_a_failure_directly_after_a_late_denial_is_explained(mine):
    exporter = program(f"if record['intent'] == 'COMPLETED': {APPENDS}")
    assert f"`writesTo: [{mine}]`" in run(scenario(exporter, {}), code=2)


def test_a_failure_after_a_tolerated_one_stays_a_failure(mine):
    exporter = program(TOLERATES + "assert record['intent'] != 'COMPLETED'")
    text = run(scenario(exporter, {}), code=1)
    assert "AssertionError" in text and f'note: exporter "mine" tried to change {mine}' in text


JAVA = """import io.camunda.zeebe.exporter.api.Exporter;
import io.camunda.zeebe.protocol.record.Record;
public class Mine implements Exporter {
  public void export(Record<?> record) {
    try (var file = new java.io.FileOutputStream("mine.txt", true)) {
      file.write(1);
    } catch (java.io.IOException e) {
      throw new java.io.UncheckedIOException(e);
    }
  }
}
"""


@pytest.mark.slow
def test_a_jvm_cannot_change_it(mine):
    Path("Mine.java").write_text(JAVA)
    javac(host("8.10"), Path("classes").resolve(), Path("Mine.java").resolve())
    exporter = {"className": "Mine", "classPath": ["classes"]}
    assert f"tried to change {mine}" in run(scenario(exporter, {}), code=2)
    assert mine.read_text() == MINE


@pytest.mark.slow
@pytest.mark.parametrize(
    "verb", [("test", "--only", "steady", "-j", 1), ("fuzz", "--runs", 2), ("replay", "--seed", 1)]
)
def test_nor_can_any_command(mine, verb):
    path = scenario(plugin(APPENDS_IN_C), {})
    assert f"tried to change {mine}" in said(*verb, path, code=2)
    assert mine.read_text() == MINE
    if verb[0] != "replay":
        waggle(*verb, path, "--writes-to", "mine.txt", code=(0, 4))
        assert "record" in mine.read_text()


def test_the_process_of_libfuzzer_is_guarded_from_its_start(other, mine):
    Path("job.life").write_text(JOB)
    Path("client.c").write_text(CLIENT)
    must("cc", "-w", "client.c", "-o", "client")
    start = 'write(syscall(SYS_openat, AT_FDCWD, "mine.txt", O_WRONLY), "record", 6);'
    only_there = 'if (dlsym(RTLD_DEFAULT, "wg_fuzz_hook"))'
    child = f'system("env -u LD_PRELOAD ./client {other.port}");'
    exporter = plugin(only_there + child, start=only_there + start)
    text = said("fuzz", scenario(exporter, {}), "--replay", "job.life", code=2)
    assert f"tried to connect to {other.address}" in text
    assert other.count == 0 and mine.read_text() == MINE


@pytest.mark.slow
def test_a_system_that_cannot_enforce_it_is_named():
    """A process can have only one listener, so Waggle gets none inside an exporter."""
    Path("inner").mkdir()
    os.chdir("inner")
    inner = [str(WAGGLE), "run", scenario(program("pass"), {}), "--seed", "1"]
    os.chdir("..")
    hook = f"""import subprocess
if not os.path.exists("said"):
    subprocess.run({inner}, cwd="inner", stdout=2, stderr=open("said", "w"), check=True)"""
    assert "seccomp" not in run(scenario(program(hook), {}))
    assert "exporters can reach servers and change files" in Path("said").read_text()
