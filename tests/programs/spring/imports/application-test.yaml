zeebe.broker.exporters.mine.args: { a: inactive }
