// Lets an exception escape from its first export.
#include <waggle/exporter.h>

#include <vector>

namespace {
using Batch = std::vector<int>;

int32_t succeed(void *) {
    return WG_EXPORTER_OK;
}

int32_t export_record(void *batch, const wg_exporter_record *) {
    return static_cast<Batch *>(batch)->at(3); /* thrown */
}
} // namespace

const wg_exporter_plugin *waggle_exporter(uint32_t, uint32_t) {
    static wg_exporter_plugin plugin{};
    plugin.struct_size = sizeof plugin;
    plugin.name = plugin.version = "throwing";
    plugin.create = [](const wg_exporter_host *, wg_exporter_ctx *) -> void * { return new Batch; };
    plugin.destroy = [](void *batch) { delete static_cast<Batch *>(batch); };
    plugin.configure = plugin.open = plugin.close = succeed;
    plugin.export_record = export_record;
    return &plugin;
}
