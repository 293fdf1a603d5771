"""Runs a command as under `ulimit -v`."""

import functools
import resource
from collections.abc import Callable

import built
import pytest


@functools.cache
def is_sanitized() -> bool:
    """Whether the program under test was built with AddressSanitizer."""
    return b"__asan_report_load" in built.WAGGLE.read_bytes()


def of(mib: float) -> Callable[[], None]:
    """The `preexec_fn` for that limit. Skips the test if the build cannot run with one."""
    if is_sanitized():
        pytest.skip("platform: sanitized builds have no limit of address space")
    limit = int(mib * (1 << 20))
    return lambda: resource.setrlimit(resource.RLIMIT_AS, (limit, limit))
