package io.fci.api.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class UnitNamesTest {
    @ParameterizedTest
    @ValueSource(strings = {"haproxy", "php8.2-fpm", "postgresql@15-main", "openvpn@a\\x2db", "snap.lxd.daemon"})
    void theSuffixIsOptional(String name) {
        assertThat(ServiceReader.unit("unit", name).unit()).isEqualTo(name + ".service");
        assertThat(ServiceReader.unit("unit", name + ".service").unit()).isEqualTo(name + ".service");
    }

    @ParameterizedTest
    @ValueSource(strings = {"backup@db.timer", "inbox.path", "web.socket"})
    void triggersKeepTheirType(String name) {
        assertThat(ServiceReader.unit("unit", name)).matches(unit -> unit.unit().equals(name) && unit.isTrigger());
    }

    @ParameterizedTest
    @CsvSource({"postgresql@,template", "postgresql@.service,template", "backup@.timer,template",
            "web.target,not the name of a service",
            "'',not the name of a service", "web*,not the name of a service", "web@/srv/a b,systemd-escape"})
    void otherNamesAreRefused(String name, String reason) {
        assertThatThrownBy(() -> ServiceReader.unit("unit", name)).hasMessageContaining(reason);
    }
}
