package io.fci.setup.ca;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class DnsNamesTest {
    private static final List<String> HOSTS = List.of("127.0.0.1 localhost localhost.localdomain",
            "# 10.0.0.1 db.old.example", "10.0.0.2 db2.example.org db2", "127.0.1.1\tDB.example.org db");

    @Test
    void theFullHostNameComesFromTheKernelOrFromTheHostsFile() {
        assertThat(DnsNames.fullHostName("db", HOSTS)).contains("db.example.org");
        assertThat(DnsNames.fullHostName("DB.lan", HOSTS)).contains("db.lan");
        assertThat(DnsNames.fullHostName("web", HOSTS)).isEmpty();
        assertThat(DnsNames.fullHostName("localhost", HOSTS)).isEmpty();
    }
}
