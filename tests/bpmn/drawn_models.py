"""Seeded processes of all elements, nested at random. Every instance of them can end."""

import itertools
import random

import drawing as d


class Drawer:
    def __init__(self, seed):
        self.random = random.Random(seed)
        self.numbers = itertools.count()
        self.called = []

    def name(self):
        return f"n{next(self.numbers)}"

    def event(self):
        return self.random.choice(
            [
                d.timer("PT0.1S"),
                d.timer("PT1S"),
                d.timer("P1D"),
                d.on("message", self.name()),
                d.on("signal", self.name()),
            ]
        )

    def ending(self):
        return self.random.choice(
            ["", "", "", d.on("terminate"), d.on("error", "E"), d.on("escalation", "S")]
        )

    def catcher(self):
        """An event, and whether it interrupts."""
        event = self.random.choice([self.event(), self.event(), d.on("error"), d.on("escalation")])
        return event, "true" if "error" in event else self.random.choice(["true", "false"])

    def scope(self, depth, event="", interrupts="true"):
        start, end = self.name(), self.name()
        first, last, text = self.block(depth)
        if depth > 0 and self.random.random() < 0.4:
            text += d.handler(self.name(), self.scope(depth - 1, *self.catcher()))
        return (
            d.start(start, event, isInterrupting=interrupts)
            + text
            + d.end(end, self.ending())
            + d.way(f"{start} {first}")
            + d.way(f"{last} {end}")
        )

    def activity(self, depth):
        name, pick = self.name(), self.random.choice
        # 30 instances at once take several batches, between which other commands come.
        many = (
            "=for i in 1..30 return i" if depth == 0 and self.random.random() < 0.2 else "=[1, 2]"
        )
        around = (
            pick(["", d.mappings({"a": "=b"}), d.mappings({}, {"b": "=a"})]),
            pick(["", "", d.each(many, pick(["true", "false"]), pick(["", "=item = 1"]))]),
        )
        if depth == 0:
            text = pick(
                [
                    d.task(name, *around),
                    d.script(name, "a", "=7", *around),
                    d.node("userTask", name, d.zeebe("userTask"), *around),
                    d.node("receiveTask", name, *around, messageRef="message-" + name),
                ]
            )
        elif pick([True, False]):
            text = d.node("subProcess", name, *around, self.scope(depth - 1))
        else:
            self.called.append(d.process("of-" + name, self.scope(depth - 1)))
            text = d.call(
                name, "of-" + name, *around, propagateAllChildVariables=pick(["true", "false"])
            )
        event, interrupts = self.catcher()
        at, last = self.name(), self.name()
        text += d.boundary(at, name, event, cancelActivity=interrupts) + d.node(
            "exclusiveGateway", last
        )
        return (
            name,
            last,
            text
            + d.way(f"{name} {last}")
            + (d.way(f"{at} {last}") if interrupts == "true" else ""),
        )

    def block(self, depth):
        """Its first node, its last one, and the text."""
        kind = self.random.choice(["", "", "", "parallel", "inclusive", "exclusive", "eventBased"])
        if depth == 0 or not kind:
            return self.activity(depth)
        split, join = self.name(), self.name()
        text = d.node(kind + "Gateway", split) + d.node(
            kind.replace("eventBased", "exclusive") + "Gateway", join
        )
        for _ in range(2):
            first, last, inner = self.block(depth - 1)
            text += inner + d.way(f"{last} {join}")
            if kind == "eventBased":
                event = self.name()
                text += d.catch(event, self.event()) + d.way(f"{split} {event} {first}")
            else:
                text += d.way(
                    f"{split} {first}", "" if kind == "parallel" else f"=to_{first} = true"
                )
        return split, join, text


def drawn(seed):
    drawer = Drawer(seed)
    box = d.node("subProcess", "box", drawer.scope(2))
    return d.document(
        d.process("p", d.start("s"), box, d.way("s box"), d.boundary("any", "box", d.on("error"))),
        *drawer.called,
    )
