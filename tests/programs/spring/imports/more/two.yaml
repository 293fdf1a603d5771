zeebe.broker.exporters.mine.args: { c: two, d: two }
