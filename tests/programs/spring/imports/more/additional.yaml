zeebe.broker.exporters.mine.args: { g: additional, h: additional }
