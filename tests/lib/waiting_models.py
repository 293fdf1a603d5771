"""BPMN models whose instances wait: a sequence of tasks, timers and user tasks."""

_TASK = '<extensionElements><zeebe:taskDefinition type="{}"/></extensionElements>'
_TIMER = "<timerEventDefinition><timeDuration>{}</timeDuration></timerEventDefinition>"


def _element(step):
    if step == "user":
        return "userTask", "<extensionElements><zeebe:userTask/></extensionElements>"
    if step.startswith("P"):
        return "intermediateCatchEvent", _TIMER.format(step)
    return "serviceTask", _TASK.format(step)


def sequence(*steps):
    """The process `p`. A step is `user`, a duration or a job type; its ID is e1, e2 and so on."""
    elements = [("startEvent", ""), *map(_element, steps), ("endEvent", "")]
    body = "".join(f'<{tag} id="e{n}">{inner}</{tag}>' for n, (tag, inner) in enumerate(elements))
    body += "".join(
        f'<sequenceFlow id="f{n}" sourceRef="e{n - 1}" targetRef="e{n}"/>'
        for n in range(1, len(elements))
    )
    return (
        '<definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL" '
        'xmlns:zeebe="http://camunda.org/schema/zeebe/1.0">'
        f'<process id="p" isExecutable="true">{body}</process></definitions>'
    )
