"""Reports the heap and exceptions of a Python exporter, and backs up the clock hook.

Python imports this file as `sitecustomize`, from the side channel that Waggle puts on PYTHONPATH
(sim/exporter_host/isolation/side_channel.h). The exporter's own modules get a twin of the module
`time`. It adds the virtual time that the process's clock could not follow, which is usually none.
Libraries keep the real module, because their timeouts and signatures must then fit the network."""

import builtins
import mmap
import os
import sys
import time

CHANNEL = os.path.dirname(__file__)
MONOTONIC_AHEAD, WALL_AHEAD, HAS_CLOCK, FIRST_PROCESS, LAST_PROCESS = range(5)
MEASURES, ASKED, HEAP, TRACES, NOTES, WORDS = range(5, 11)
NOTE_SLOTS, NOTE_BYTES = 8, 1024
NO_ERRORS = ("Empty", "QueueEmpty", "StopIteration", "StopAsyncIteration", "GeneratorExit")
SIGURG, SIGPWR = 23, 30  # importing `signal` would take long
NAMED = os.environ.get("WAGGLE_OWN_PACKAGES")
LIBRARIES = ("/site-packages/", "/dist-packages/", os.path.dirname(os.__file__) + "/")
SCRIPT = "" if sys.argv[0] in ("", "-", "-c", "-m") else os.path.realpath(sys.argv[0])
HOME = os.path.join(os.path.dirname(SCRIPT) or os.getcwd(), "")
# An installed command only imports the exporter's package and calls it.
IS_LAUNCHER = NAMED is None and HOME.endswith("/bin/") and "." not in os.path.basename(SCRIPT)

TYPE_CHECKING = False  # importing `typing` would take longer than all the rest
if TYPE_CHECKING:
    from collections.abc import Callable
    from types import FrameType, TracebackType
    from typing import Any

with open(CHANNEL, "r+b") as channel:
    shared = mmap.mmap(channel.fileno(), 8 * WORDS + NOTE_SLOTS * NOTE_BYTES)
words = memoryview(shared).cast("q")
plain_import = builtins.__import__
plain_lazy_import: "Any" = getattr(builtins, "__lazy_import__", None)  # since Python 3.15
own_packages = {"__main__"} if NAMED is None else set(NAMED.replace(",", " ").split())
own_folders: "dict[str, bool]" = {}
traced_files: "dict[str, bool]" = {}
twin = type(time)("time")
replaced: "dict[tuple[type, str], object]" = {}


def is_own(scope: "dict[str, Any]") -> bool:
    name = f"{scope.get('__name__')}."
    if any(name.startswith(f"{package}.") for package in own_packages):
        return True
    if NAMED is not None or not scope.get("__file__"):
        return False
    folder = os.path.dirname(scope["__file__"])
    if folder not in own_folders:
        path = os.path.join(os.path.realpath(folder), "")
        own_folders[folder] = path.startswith(HOME) and not any(one in path for one in LIBRARIES)
    return own_folders[folder]


class Clock:
    """Not a function, which would become a method in `class A: clock = time.time`."""

    def __init__(self, real_ns: "Callable[[], int]", ahead: int, unit: "float | None") -> None:
        self.real_ns, self.ahead, self.unit = real_ns, ahead, unit

    def __call__(self) -> float:
        nanoseconds = self.real_ns() + words[self.ahead]
        return nanoseconds / self.unit if self.unit else nanoseconds


class AtPresent:
    """A function whose argument at `index` is a time that defaults to the present."""

    def __init__(self, real: "Callable[..., object]", now: "Callable[[], object]", index: int):
        self.real, self.now, self.index = real, now, index

    def __call__(self, *arguments: object) -> object:
        if arguments[self.index :] in ((), (None,)):
            return self.real(*arguments[: self.index], self.now())
        return self.real(*arguments)


def make_twin() -> None:
    members = vars(twin)
    members["__getattr__"] = lambda name: getattr(time, name)
    members["__all__"] = [name for name in dir(time) if not name.startswith("_")]
    for name in ("time", "monotonic", "perf_counter"):
        real_ns = getattr(time, f"{name}_ns")
        ahead = WALL_AHEAD if name == "time" else MONOTONIC_AHEAD
        members[name] = Clock(real_ns, ahead, 1e9)
        members[f"{name}_ns"] = Clock(real_ns, ahead, None)
    for name in ("gmtime", "localtime", "ctime"):
        members[name] = AtPresent(getattr(time, name), twin.time, 0)
    members["asctime"] = AtPresent(time.asctime, twin.localtime, 0)
    members["strftime"] = AtPresent(time.strftime, twin.localtime, 1)


def replace_method(kind: type, name: str, virtual: "Callable[..., object]") -> None:
    """A subclass would break code that looks at types, such as the adapters of database drivers.
    So the method of the built-in type is replaced, through the dictionary behind its read-only
    view, by one that looks at who calls it."""
    import gc  # noqa: PLC0415

    real = vars(kind)[name]

    def method(cls: type, /, *arguments: object, **keys: object) -> object:
        if is_own(sys._getframe(1).f_globals):
            return virtual(cls, *arguments, **keys)
        return real(cls, *arguments, **keys)

    replaced[kind, name] = real  # the interpreter's caches may still point to it
    gc.get_referents(vars(kind))[0][name] = classmethod(method)


def replace_dates() -> None:
    module = sys.modules["datetime"]
    now = twin.time
    if replaced or not hasattr(module, "datetime_CAPI") or sys.implementation.name != "cpython":
        return
    replace_method(module.date, "today", lambda cls: cls.fromtimestamp(now()))
    replace_method(module.datetime, "now", lambda cls, tz=None: cls.fromtimestamp(now(), tz))
    replace_method(
        module.datetime,
        "utcnow",
        lambda cls: cls.fromtimestamp(now(), module.timezone.utc).replace(tzinfo=None),
    )
    (getattr(sys, "_clear_internal_caches", None) or sys._clear_type_cache)()


def place_of(entry: "TracebackType | None") -> str:
    place = ""
    while entry is not None:
        code = entry.tb_frame.f_code
        if is_own(entry.tb_frame.f_globals):
            function = "" if code.co_name == "<module>" else f", in {code.co_name}"
            place = f" ({os.path.basename(code.co_filename)}:{entry.tb_lineno}{function})"
        entry = entry.tb_next
    return place


def note_exception(mark: str, root: BaseException, place: str) -> None:
    """Passes on the root cause and its place (sim/exporter_host/evidence/observer.c)."""
    for _ in range(20):  # causes can form a cycle
        if root.__cause__ is None:
            break
        root = root.__cause__
        place = place_of(root.__traceback__) or place
    try:
        message = f"{mark}{type(root).__name__}: {root}".removesuffix(": ")
    except Exception:  # the exporter's own __str__ has failed
        return
    head = message.replace("\0", " ").encode(errors="replace")[: NOTE_BYTES - 200]
    text = head + place.encode(errors="replace")[:199] + b"\0"
    start = 8 * WORDS + words[NOTES] % NOTE_SLOTS * NOTE_BYTES
    shared[start : start + len(text)] = text
    words[NOTES] += 1


def trace_frame(_frame: "FrameType", event: str, details: "Any") -> "Any":
    if event == "exception":
        kind, error, entry = details
        if kind.__name__ not in NO_ERRORS and entry is not None and not place_of(entry.tb_next):
            note_exception("waggle-caught: ", error, place_of(entry))
    return trace_frame


def trace_call(frame: "FrameType", _event: str, _details: object) -> "Any":
    name = frame.f_code.co_filename
    if name not in traced_files:
        traced_files[name] = not name.startswith("<") and is_own(frame.f_globals)
    if not traced_files[name]:
        return None
    frame.f_trace_lines = False
    return trace_frame


def watch_threads(threading: "Any") -> None:
    plain = getattr(threading, "excepthook", None)

    def hook(ending: "Any") -> None:
        name = getattr(ending.thread, "name", "unnamed")
        mark = f'waggle-died: the thread "{name}"\t'
        note_exception(mark, ending.exc_value, place_of(ending.exc_traceback))
        plain(ending)  # type: ignore[misc]

    if getattr(plain, "__module__", None) == "_thread":
        threading.excepthook = hook
        if sys.gettrace() is trace_call:
            threading.settrace(trace_call)


def import_module(
    name: str,
    globals: "dict[str, Any] | None" = None,
    locals: "dict[str, Any] | None" = None,
    fromlist: "tuple[str, ...]" = (),
    level: int = 0,
) -> object:
    is_plain = level != 0 or not globals
    if IS_LAUNCHER and globals and globals.get("__name__") == "__main__" and fromlist:
        own_packages.add(name.partition(".")[0])
    module = plain_import(name, globals, locals, fromlist, level)
    if name == "threading":
        watch_threads(module)
    if is_plain or name not in ("time", "datetime") or not is_own(globals or {}):
        return module
    if name == "datetime":
        replace_dates()
    return twin if name == "time" else module


def import_lazily(name: str, *more: "Any") -> object:
    """`lazy from time import ...` takes its names from a loaded module, without `__import__`."""
    if name in ("time", "datetime", "threading"):
        return import_module(name, *more)
    # Python accepts the call only from a frame whose globals are its locals.
    return eval("call(*arguments)", {"call": plain_lazy_import, "arguments": (name, *more)})


def start_measuring() -> None:
    import _signal  # type: ignore[import-not-found]  # noqa: PLC0415
    import gc  # noqa: PLC0415
    import tracemalloc  # noqa: PLC0415

    def respond(_number: int, _frame: object) -> None:
        if words[ASKED] == os.getpid():
            words[ASKED] = -1
            gc.collect()
            words[HEAP] = tracemalloc.get_traced_memory()[0] or -1  # 0: it was stopped
            words[ASKED] = 0

    tracemalloc.start()
    _signal.signal(SIGURG, respond)  # a thread that polls would keep the clock busy


def offer_stack(path: str) -> None:
    """See sim/exporter_host/clock/waiter.c."""
    import faulthandler  # noqa: PLC0415

    faulthandler.register(SIGPWR, os.open(path, os.O_WRONLY | os.O_APPEND), all_threads=False)


def import_hidden_file() -> None:
    """This file hides the next sitecustomize.py: that of code coverage, the user or the system."""
    own = sys.modules.pop(__name__)
    sys.path[:] = [one for one in sys.path if one != CHANNEL]
    try:
        plain_import(__name__)
    except ImportError as error:
        if error.name != __name__:
            raise
    finally:
        sys.modules.setdefault(__name__, own)


if NAMED is None and sys.argv[0] == "-m" and hasattr(sys, "orig_argv"):
    own_packages.add(sys.orig_argv[-len(sys.argv)].removeprefix("-m").partition(".")[0])
make_twin()
builtins.__import__ = import_module  # type: ignore[assignment]
if plain_lazy_import:
    vars(builtins)["__lazy_import__"] = import_lazily
if words[TRACES] and sys.gettrace() is None:
    sys.settrace(trace_call)
if words[MEASURES]:
    start_measuring()
if "WAGGLE_STACK_FILE" in os.environ:
    offer_stack(os.environ.pop("WAGGLE_STACK_FILE"))
words[HAS_CLOCK] = bool(own_packages)
words[FIRST_PROCESS] = words[FIRST_PROCESS] or os.getpid()
words[LAST_PROCESS] = os.getpid()
import_hidden_file()
