package io.fci.copy.program;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RedisVersionTest {
    @ParameterizedTest
    @CsvSource({"6.2.6, Redis 6", "7.0.15,", "8.10.0,", "9.0.0, Redis 9", "70.1.0, Redis 70"})
    void onlyTheMajorVersionOfRedisCounts(String version, String untested) {
        assertThat(RedisVersion.untested(Map.of("redis_version", version))).isEqualTo(Optional.ofNullable(untested));
    }

    @ParameterizedTest
    @CsvSource({"7.2.5, Valkey 7", "8.0.1,", "9.1.0,", "10.0.0, Valkey 10"})
    void valkeyIsJudgedByItsOwnVersion(String version, String untested) {
        assertThat(RedisVersion.untested(Map.of("redis_version", "7.2.4", "valkey_version", version)))
                .isEqualTo(Optional.ofNullable(untested));
    }

    @Test
    void anUnknownVersionIsUntested() {
        assertThat(RedisVersion.untested(Map.of())).isPresent();
    }
}
