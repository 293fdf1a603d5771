zeebe.broker.exporters.mine.args: { f: live, g: live }
