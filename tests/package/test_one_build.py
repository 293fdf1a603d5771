"""Users and tests share the preset `release`, and neither pays for what only the other needs."""

import built
import pytest
from commands import must

pytestmark = pytest.mark.skipif(built.PRESET != "release", reason="optional: another preset")


def commands_for(target):
    return must("ninja", "-C", built.BUILD, "-t", "commands", target)


def test_the_program_needs_only_the_optimised_copy_of_an_inner_loop():
    commands = commands_for("waggle")
    assert "wg_codec_lto.dir" in commands and "wg_codec.dir" not in commands


def test_no_test_program_is_optimised_when_it_is_linked():
    commands = commands_for("unit_tests")
    assert "wg_codec.dir" in commands and "-flto" not in commands
