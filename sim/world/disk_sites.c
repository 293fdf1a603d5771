/* Tells disk calls apart by where the engine makes them, so that a fault can hit rare ones as often
 * as frequent ones. A site is the kind of call and file, with the two different ones before it in
 * the same job. Sites whose hashes collide share a count, so recordings depend on the hash. */
#include "sim/world/disk_model.h"

#define FNV_PRIME 16777619u

uint32_t disk_path_shape(const char *path) {
    uint32_t shape = 1;
    for (; *path != '\0'; path++) {
        shape = *path >= '0' && *path <= '9' ? shape : (shape ^ (uint8_t)*path) * FNV_PRIME;
    }
    return shape;
}

static uint32_t count_visit(struct disk_sites *sites, uint64_t job, uint32_t step) {
    if (sites->job != job) {
        sites->job = job;
        sites->steps[0] = sites->steps[1] = sites->steps[2] = 0;
    }
    if (sites->steps[0] != step) {
        sites->steps[2] = sites->steps[1];
        sites->steps[1] = sites->steps[0];
        sites->steps[0] = step;
    }
    uint32_t site = (sites->steps[2] * FNV_PRIME + sites->steps[1]) * FNV_PRIME + step;
    uint16_t *visits = &sites->visits[(site ^ site >> 16) % DISK_SITES];
    *visits = (uint16_t)(*visits + (*visits < UINT16_MAX));
    return *visits;
}

enum sim_call_fate disk_call_fate(struct wg_disk *disk, enum sim_disk_call call, uint32_t shape) {
    if (disk->faults.decide == NULL) {
        return SIM_CALL_PROCEEDS;
    }
    uint32_t visit = count_visit(&disk->sites, disk->job, shape + (uint32_t)call);
    enum sim_call_fate fate = disk->faults.decide(disk->faults.ctx, disk->node, call, visit);
    if (fate == SIM_CALL_NEVER_MADE) {
        disk_passed(disk, disk->after);
    }
    return fate;
}
