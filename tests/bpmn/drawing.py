"""BPMN documents in few words."""

import itertools
from xml.sax.saxutils import escape, quoteattr


def tag(name, /, *inner, **attributes):
    words = "".join(f" {key}={quoteattr(str(value))}" for key, value in attributes.items())
    return f"<{name}{words}>{''.join(inner)}</{name}>\n" if any(inner) else f"<{name}{words}/>\n"


def zeebe(name, /, *inner, **attributes):
    return tag("zeebe:" + name, *inner, **attributes)


def node(kind, name, *inner, **attributes):
    own = [part for part in inner if part.startswith("<zeebe:")]
    rest = [part for part in inner if part not in own]
    return tag(kind, tag("extensionElements", *own) if own else "", *rest, id=name, **attributes)


def job(kind="work", **attributes):
    return zeebe("taskDefinition", type=kind, **attributes)


def task(name, *inner):
    return node("serviceTask", name, job(), *inner)


def script(name, variable, expression, *inner):
    return node(
        "scriptTask", name, zeebe("script", expression=expression, resultVariable=variable), *inner
    )


def call(name, called, *inner, **attributes):
    return node(
        "callActivity", name, zeebe("calledElement", processId=called, **attributes), *inner
    )


def start(name, *inner, **attributes):
    return node("startEvent", name, *inner, **attributes)


def end(name, *inner):
    return node("endEvent", name, *inner)


def catch(name, *inner):
    return node("intermediateCatchEvent", name, *inner)


def throw(name, *inner):
    return node("intermediateThrowEvent", name, *inner)


def boundary(name, activity, *inner, **attributes):
    return node("boundaryEvent", name, *inner, attachedToRef=activity, **attributes)


def handler(name, *inner):
    return node("subProcess", name, *inner, triggeredByEvent="true")


def mappings(inputs=None, outputs=None):
    return zeebe(
        "ioMapping",
        *(
            zeebe(word, source=source, target=target)
            for word, pairs in (("input", inputs), ("output", outputs))
            for target, source in (pairs or {}).items()
        ),
    )


def each(collection, sequential="false", until="", **attributes):
    loop = zeebe(
        "loopCharacteristics", inputCollection=collection, inputElement="item", **attributes
    )
    return tag(
        "multiInstanceLoopCharacteristics",
        tag("extensionElements", loop),
        tag("completionCondition", escape(until)) if until else "",
        isSequential=sequential,
    )


def timer(text, form="Duration"):
    return tag("timerEventDefinition", tag("time" + form, escape(text)))


def on(kind, name=None):
    """A message, signal, error, escalation, link or terminate event."""
    reference = {"name": name} if kind == "link" else {kind + "Ref": f"{kind}-{name}"}
    return tag(kind + "EventDefinition", **(reference if name else {}))


def way(names, condition=""):
    """Flows `a-b`, `b-c` for "a b c"; the condition is the first one's."""
    conditions = [tag("conditionExpression", escape(condition))] if condition else []
    return "".join(
        tag("sequenceFlow", text, id=f"{a}-{b}", sourceRef=a, targetRef=b)
        for (a, b), text in itertools.zip_longest(
            itertools.pairwise(names.split()), conditions, fillvalue=""
        )
    )


def process(name, *inner):
    return tag("process", "\n", *inner, id=name, isExecutable="true")


def document(*processes):
    """With all that their events refer to; messages are correlated by the variable `key`."""
    text = "".join(processes)
    for kind, word in (
        ("message", "name"),
        ("signal", "name"),
        ("error", "errorCode"),
        ("escalation", "escalationCode"),
    ):
        key = tag("extensionElements", zeebe("subscription", correlationKey="=key"))
        for name in sorted({part.split('"')[0] for part in text.split(f'{kind}Ref="{kind}-')[1:]}):
            text += tag(kind, key if kind == "message" else "", id=f"{kind}-{name}", **{word: name})
    return tag(
        "definitions",
        text,
        **{
            "xmlns": "http://www.omg.org/spec/BPMN/20100524/MODEL",
            "xmlns:zeebe": "http://camunda.org/schema/zeebe/1.0",
            "targetNamespace": "waggle",
        },
    )
