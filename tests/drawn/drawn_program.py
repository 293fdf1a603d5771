"""A program exporter that behaves as `description.json` says, in the folder `draw` of its args."""

import json
import os
import sys

from drawn_correct import Exporter

sys.path.append(f"{os.path.dirname(os.path.abspath(__file__))}/../kit")
import host  # type: ignore

TYPE_CHECKING = False
if TYPE_CHECKING:
    from drawn_shapes import Json


def create(call: Json) -> Exporter:
    with open(f"{call['args']['draw']}/description.json") as file:
        description = json.load(file)
    kind = Exporter
    if description["defect"]:
        from drawn_defects import DEFECTS  # noqa: PLC0415
        from drawn_delivery import DELIVERY_DEFECTS  # noqa: PLC0415

        kind = (DEFECTS | DELIVERY_DEFECTS)[description["defect"]["name"]]
    return kind(description, call["args"], call["partition"])


def respond(instances: dict[int, Exporter], call: Json) -> Json:
    response: Json = {}
    if call["do"] in ("configure", "destroy") and call["instance"] in instances:
        instances.pop(call["instance"]).disconnect()
    if call["do"] == "destroy":
        return response
    if call["do"] == "configure":
        instances[call["instance"]] = create(call)
        response["features"] = ["instances"]
    exporter = instances[call["instance"]]
    exporter.now, exporter.actions = call["now"], []
    try:
        getattr(exporter, call["do"])(call)
    except OSError as error:
        response |= {"result": "retry", "reason": str(error)}
    exporter.schedule()
    return response | {"actions": exporter.actions}


def main() -> None:
    instances: dict[int, Exporter] = {}
    host.serve_calls(lambda call: respond(instances, call))


if __name__ == "__main__":
    main()
