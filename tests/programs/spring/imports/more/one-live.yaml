zeebe.broker.exporters.mine.args: { d: one-live, e: one-live }
