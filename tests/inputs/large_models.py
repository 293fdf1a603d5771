"""BPMN models of any size, each of one shape."""

from collections.abc import Callable

BPMN = "http://www.omg.org/spec/BPMN/20100524/MODEL"
HEAD = f"""<definitions xmlns="{BPMN}"
    xmlns:zeebe="http://camunda.org/schema/zeebe/1.0"
    xmlns:di="http://www.omg.org/spec/BPMN/20100524/DI">"""


def document(body: str, after: str = "") -> str:
    """A file with the process `large`."""
    return f'{HEAD}<process id="large" isExecutable="true">{body}</process>{after}</definitions>'


def flow(source: str, target: str, condition: str = "") -> str:
    """A sequence flow whose ID is made of those of its ends."""
    inner = f"<conditionExpression>{condition}</conditionExpression>" if condition else ""
    ends = f'sourceRef="{source}" targetRef="{target}"'
    return f'<sequenceFlow id="{source}-{target}" {ends}>{inner}</sequenceFlow>\n'


def task(name: str, extensions: str = "") -> str:
    """A service task with a job type of its own."""
    inner = f'<extensionElements><zeebe:taskDefinition type="{name}"/>{extensions}'
    return f'<serviceTask id="{name}">{inner}</extensionElements></serviceTask>\n'


def sequence(count: int, part: Callable[[str], str], scope: str = "t", exit_id: str = "") -> str:
    """Parts between a start and an end. Each is left at its name followed by `exit_id`."""
    text, previous = [f'<startEvent id="{scope}s"/><endEvent id="{scope}e"/>'], f"{scope}s"
    for name in (f"{scope}{i}" for i in range(count)):
        text += [part(name), flow(previous, name)]
        previous = name + exit_id
    return "".join(text) + flow(previous, f"{scope}e")


def split(name: str, kind: str, width: int, condition: Callable[[int], str]) -> str:
    """A gateway, a task on each of its branches, and the gateway `<name>j` that joins them."""
    text = [f'<{kind}Gateway id="{name}"/><{kind}Gateway id="{name}j"/>']
    for i in range(width):
        branch = f"{name}b{i}"
        text += [task(branch), flow(name, branch, condition(i)), flow(branch, f"{name}j")]
    return "".join(text)


def chain(count: int) -> str:
    """Service tasks in a row."""
    return document(sequence(count, task))


def instant(count: int) -> str:
    """Tasks in a row that wait for nothing."""
    return document(sequence(count, lambda name: f'<task id="{name}"/>'))


def parallel(count: int) -> str:
    """One wide parallel gateway."""
    return document(sequence(1, lambda t: split(t, "parallel", count, lambda _: ""), exit_id="j"))


def exclusive(count: int) -> str:
    """One wide exclusive gateway, whose last flow is taken."""

    def part(name: str) -> str:
        return split(name, "exclusive", count, lambda i: "=true" if i == count - 1 else "=false")

    return document(sequence(1, part, exit_id="j"))


def inclusive(count: int) -> str:
    """A row of inclusive gateways, each of which takes one of two flows."""

    def part(name: str) -> str:
        return split(name, "inclusive", 2, lambda i: "=true" if i else "=false")

    return document(sequence(count, part, exit_id="j"))


def nested(count: int) -> str:
    """A row of tasks, each inside five sub-processes."""

    def box(name: str, depth: int = 5) -> str:
        if depth == 0:
            return task(name)
        inner = sequence(1, lambda child: box(child, depth - 1), scope=f"{name}_")
        return f'<subProcess id="{name}">{inner}</subProcess>'

    return document(sequence(count, box))


def events(count: int) -> str:
    """A row of tasks, each with a message of its own, and a timer that fires at once."""

    def part(name: str) -> str:
        at = f'attachedToRef="{name}"'
        return (
            f'<receiveTask id="{name}" messageRef="{name}n"/><exclusiveGateway id="{name}j"/>'
            f'<boundaryEvent id="{name}t" {at}><timerEventDefinition>'
            "<timeDuration>PT0.01S</timeDuration></timerEventDefinition></boundaryEvent>"
            + flow(name, f"{name}j")
            + flow(f"{name}t", f"{name}j")
        )

    key = '<extensionElements><zeebe:subscription correlationKey="=key"/></extensionElements>'
    messages = (f'<message id="t{i}n" name="m{i}">{key}</message>' for i in range(count))
    return document(sequence(count, part, exit_id="j"), "".join(messages))


def mappings(count: int) -> str:
    """One task with that many inputs, outputs and headers."""
    maps = "".join(
        f'<zeebe:input source="={i}" target="a{i}"/><zeebe:output source="={i}" target="b{i}"/>'
        for i in range(count)
    )
    headers = "".join(f'<zeebe:header key="k{i}" value="v"/>' for i in range(count))
    both = f"<zeebe:ioMapping>{maps}</zeebe:ioMapping><zeebe:taskHeaders>{headers}"
    return document(sequence(1, lambda name: task(name, both + "</zeebe:taskHeaders>")))


def migrated(count: int) -> str:
    """A few service tasks, and tasks that are never reached but that a migration plan maps."""
    unreached = "".join(f'<task id="unreached{i}"/>' for i in range(count))
    return document(sequence(5, task) + unreached)


def diagram(size: int) -> str:
    """One task, and shapes up to that many bytes."""
    shape = '<di:BPMNShape bpmnElement="t0"><di:BPMNLabel/></di:BPMNShape>\n'
    shapes = shape * ((size - 1000) // len(shape))
    return document(sequence(1, task), f"<di:BPMNDiagram>{shapes}</di:BPMNDiagram>")


def form(size: int) -> str:
    """One task with a header of nearly that many bytes."""
    header = f'<zeebe:header key="form" value="{"x" * (size - 1000)}"/>'
    return document(
        sequence(1, lambda name: task(name, f"<zeebe:taskHeaders>{header}</zeebe:taskHeaders>"))
    )
