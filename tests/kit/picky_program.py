"""An exporter for the default sink that gives up in the situations named in `args.defects`."""

from host import serve


class Picky:
    def configure(self, call):
        self.defects = call.given["args"]["defects"]
        if types := call.given["args"].get("valueTypes"):
            call.do("filter", recordTypes=None, valueTypes=types)

    def open(self, call):
        self.has_resumed = call.given["position"] > 0

    def export(self, call):
        record = call.given["record"]
        is_error = record["valueType"] == "ERROR"  # the engine writes none here
        if ("error" in self.defects and is_error) or (
            "nul" in self.defects and "\0" in record["value"].get("errorMessage", "")
        ):
            raise ValueError("cannot store it")
        if not ("resumption" in self.defects and self.has_resumed):
            call.do("put", position=record["position"], document="stored")
            call.do("flush")
        call.do("ack", position=record["position"])

    def close(self, call):
        pass


serve(Picky)
