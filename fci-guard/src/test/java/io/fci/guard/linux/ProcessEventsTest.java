package io.fci.guard.linux;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;

import java.io.IOException;
import java.util.HashSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class ProcessEventsTest {
    @Test
    @Timeout(30)
    void eventsAreCompleteFromTheSecondCallOn() throws IOException, InterruptedException {
        try (var events = open()) {
            assertThat(events.drain(_ -> {})).isFalse();
            var changed = new HashSet<Integer>();
            Process process;
            // Other programs on this machine may cause an overflow.
            do {
                process = new ProcessBuilder("/bin/true").start();
                process.waitFor();
            } while (!events.drain(changed::add));
            assertThat(changed).contains((int) process.pid());
        }
    }

    private static ProcessEvents open() throws SystemCallException {
        try {
            return new ProcessEvents();
        } catch (SystemCallException e) {
            if (e.errno() == SystemCallException.EINVAL) {
                throw e;
            }
            return abort("needs perf events: " + e.getMessage());
        }
    }
}
