"""Records which statements and error handlers of a Python exporter run.

Python imports this file at its start, because Waggle puts its folder on PYTHONPATH. All processes
of a report card append to one log at once when something runs for the first time, because they end
with a kill. coverage.py's own tracer saves only at a regular exit, and would slow down every start.
It evaluates the log instead (waggle_report.py)."""

from __future__ import annotations

import builtins
import marshal
import os
import sys
from importlib import machinery

TYPE_CHECKING = False  # importing `typing` would take longer than all the rest
if TYPE_CHECKING:
    from types import CodeType

FOLDER = os.path.dirname(os.path.abspath(__file__))
SCRIPT = "" if sys.argv[0] in ("", "-", "-c", "-m") else sys.argv[0]
LIBRARIES = ("/site-packages/", "/dist-packages/", os.path.dirname(os.__file__) + "/")
HOME = os.path.dirname(os.path.realpath(SCRIPT)) if SCRIPT else os.getcwd()
NAMED = os.environ.get("WAGGLE_OWN_CODE")
OWN_CODE = NAMED.split(",") if NAMED else [HOME]

get_plain_code = machinery.SourceFileLoader.get_code


def log(*fields: object) -> None:
    line = os.fsencode("\t".join(map(str, fields)) + "\n")
    try:
        file = os.open(f"{FOLDER}/python.log", os.O_WRONLY | os.O_APPEND | os.O_CREAT, 0o600)
        try:
            os.write(file, line)
        finally:
            os.close(file)
    except OSError as error:
        print(f"waggle: cannot record code coverage: {error}", file=sys.stderr)


class Lines(dict):  # type: ignore[type-arg]
    """Instrumented code looks up the number of each line that it runs."""

    def __init__(self, path: str) -> None:
        self.path = path
        self.arrivals: set[tuple[int, type[BaseException] | None]] = set()

    def __missing__(self, line: int) -> None:
        self[line] = None
        log("line", line, self.path)

    def caught(self, line: int) -> None:
        kind = sys.exc_info()[0]
        if kind is not None and (line, kind) not in self.arrivals:
            self.arrivals.add((line, kind))
            name = f"{kind.__module__}.{kind.__qualname__}".removeprefix("builtins.")
            log("caught", line, name, self.path)


def is_own(path: str) -> bool:
    is_library = not NAMED and any(part in path for part in LIBRARIES)
    is_inside = any(f"{path}/".startswith(f"{own.rstrip('/')}/") for own in OWN_CODE)
    return is_inside and not is_library and not path.startswith(FOLDER)


def get_code(loader: machinery.SourceFileLoader, module: str) -> CodeType | None:
    """Instrumented code is kept in the folder, so that only the first process has to parse it."""
    path = os.path.realpath(loader.path)
    if not is_own(path):
        return get_plain_code(loader, module)
    number = int.from_bytes(os.fsencode(path), "big") % (2**89 - 1)
    name = f"__waggle_{number:x}__"
    kept = f"{FOLDER}/{name}.{sys.implementation.cache_tag}.{sys.flags.optimize}"
    if not os.path.exists(kept):
        from waggle_probes import instrument  # noqa: PLC0415

        code = instrument(loader.get_data(loader.path), loader.path, name)
        with open(f"{kept}.{os.getpid()}", "wb") as out:
            marshal.dump(code, out)
        os.replace(out.name, kept)
        log("file", path)
    setattr(builtins, name, Lines(path))
    with open(kept, "rb") as file:
        return marshal.load(file)  # type: ignore[no-any-return]


class ScriptLoader(machinery.SourceFileLoader):
    """A script has no `__spec__`. With one, `multiprocessing` would not import it in a child."""

    def get_code(self, _module: str) -> CodeType:
        return compile("__spec__ = None; exec(__loader__.script())", "<script>", "exec")

    def script(self) -> CodeType | None:
        return get_code(self, "__main__")


class ScriptFinder:
    """Python asks its path hooks about the script, and imports `__main__` from one that agrees."""

    def __init__(self, path: str) -> None:
        if not os.path.isfile(SCRIPT) or os.path.abspath(path) != os.path.abspath(SCRIPT):
            raise ImportError(path)
        self.path = os.path.abspath(path)

    def find_spec(self, module: str, _target: object = None) -> machinery.ModuleSpec | None:
        if module != "__main__":
            return None
        sys.path[0] = HOME  # where Python has put the script itself
        return machinery.ModuleSpec(module, ScriptLoader(module, self.path), origin=self.path)


def import_hidden_file() -> None:
    """This file hides the sitecustomize.py of the user or the system."""
    spec = machinery.PathFinder.find_spec(__name__, [one for one in sys.path if one != FOLDER])
    if spec is not None and spec.loader is not None:
        module = type(sys)(__name__)
        module.__file__ = spec.origin
        spec.loader.exec_module(module)


import_hidden_file()
log("python", sys.executable, os.environ["PYTHONPATH"].partition(f"{FOLDER}:")[2])
machinery.SourceFileLoader.get_code = get_code  # type: ignore[method-assign, assignment]
sys.path_hooks.insert(1, ScriptFinder)  # after the hook for ZIP files
