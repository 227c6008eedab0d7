package io.fci.acceptance.workloads;

import io.fci.acceptance.Lab;

/// The services of the suite.
enum Service {
    POSTGRES, REDIS, JVM, PROCESSES, GROUPS;

    Workload on(Lab lab) {
        return switch (this) {
            case POSTGRES -> new PostgresWorkload(lab);
            case REDIS -> new RedisWorkload(lab);
            case JVM -> new JvmWorkload(lab);
            case PROCESSES -> new ProcessesWorkload(lab);
            case GROUPS -> new GroupsWorkload(lab);
        };
    }
}
