module exporter

go 1.19
