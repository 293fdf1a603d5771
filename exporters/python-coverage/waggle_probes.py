"""Adds probes to Python source. They refer to an object of the class `sitecustomize.Lines`."""

from __future__ import annotations

import ast
from types import CodeType

DEFINITIONS = (ast.Module, ast.ClassDef, ast.FunctionDef, ast.AsyncFunctionDef)


def instrument(source: bytes, path: str, name: str) -> CodeType:
    """`name` is that of the object."""
    tree = ast.parse(source, path)
    for node in list(ast.walk(tree)):
        for field in ("body", "orelse", "finalbody"):
            block = getattr(node, field, None)
            if isinstance(block, list):
                setattr(node, field, with_probes(node, block, name))
        if isinstance(node, ast.ExceptHandler):
            add_to_handler(node, name)
        if hasattr(node, "cases"):
            node.cases = [one for case in node.cases for one in (probing_case(case, name), case)]
    return compile(tree, path, "exec", dont_inherit=True)


def parsed(text: str, place: ast.AST) -> ast.expr:
    expression = ast.parse(text, mode="eval").body
    for node in ast.walk(expression):
        ast.copy_location(node, place)
    return expression


def statement(text: str, place: ast.AST) -> ast.stmt:
    return ast.copy_location(ast.Expr(parsed(text, place)), place)


def must_come_first(parent: ast.AST, index: int, node: ast.stmt) -> bool:
    if isinstance(node, ast.ImportFrom):
        return node.module == "__future__"
    return index == 0 and isinstance(parent, DEFINITIONS) and ast.get_docstring(parent) is not None


def with_probes(parent: ast.AST, block: list[ast.stmt], name: str) -> list[ast.stmt]:
    head: list[ast.stmt] = []
    rest: list[ast.stmt] = []
    for index, node in enumerate(block):
        places = [*getattr(node, "decorator_list", []), node]
        rest += [statement(f"{name}[{place.lineno}]", place) for place in places]
        (head if must_come_first(parent, index, node) else rest).append(node)
    return head + rest


def add_to_handler(handler: ast.ExceptHandler, name: str) -> None:
    """The line of `except` also runs if the exception does not match."""
    probe = f"{name}[{handler.lineno}]"
    handler.body.insert(0, statement(f"{probe} or {name}.caught({handler.lineno})", handler))
    if handler.type is not None:
        either = ast.BoolOp(ast.Or(), [parsed(probe, handler), handler.type])
        handler.type = ast.copy_location(either, handler.type)


def probing_case(case: ast.match_case, name: str) -> ast.match_case:
    """It never matches."""
    place = case.pattern
    guard = parsed(f"{name}[{place.lineno}]", place)
    wildcard, nothing = (ast.copy_location(node, place) for node in (ast.MatchAs(), ast.Pass()))
    return ast.match_case(wildcard, guard, [nothing])  # type: ignore[arg-type, list-item]
