package io.fci.guard.containment;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class RequestTest {
    private static final String ID = "0123456789abcdef".repeat(4);
    private static final ManagerRequest.Container DB = new ManagerRequest.Container(ID, "db", "postgres:15", "/srv/app",
            List.of("/srv/app/compose.yaml"));

    private static ManagerRequest request(String line) {
        var words = List.of(line.split(" "));
        return new ManagerRequest(ManagerRequest.Client.named(words.getFirst()).orElseThrow(),
                words.subList(1, words.size()),
                "/srv/app");
    }

    @Test
    void aTransientServiceIsRecognisedByItsWholeCommand() {
        var request = request("systemd-run -q --unit sleep sleep 100");
        assertThat(request.runs("/usr/bin/sleep 100")).isTrue();
        assertThat(List.of("/usr/bin/sleep 10", "/usr/bin/sleep 1000", "/usr/bin/yes 100", ""))
                .noneMatch(request::runs);
        assertThat(request("systemd-run --scope sleep 100").mayStart("a.service")).isFalse();
    }

    @Test
    void anInstalledUnitIsRecognisedByItsName() {
        assertThat(request("systemctl start postgresql").names("postgresql@15-main.service")).isTrue();
        assertThat(request("systemctl start postgresql@15-a").names("postgresql@15-main.service")).isFalse();
        assertThat(request("systemctl is-active nginx").mayStart("nginx.service")).isFalse();
    }

    @Test
    void workForAManagerThatFciCannotFollowIsReported() {
        assertThat(List.of("systemctl --user start db", "systemd-run --unit db --user sleep 1", "at now",
                "systemctl --user enable --now db.timer",
                "machinectl shell app@ /srv/db", "systemd-run --on-active=1h /srv/db"))
                .allMatch(line -> request(line).untracked().isPresent())
                .noneMatch(line -> request(line).mayStart("db.service"));
        assertThat(List.of("systemctl --user status db", "systemd-run -q mysqld --user mysql", "at -l",
                "systemd-run --user --scope sleep 1", "systemd-run --user --on-unit-inactive=30s podman healthcheck",
                "machinectl list")).noneMatch(line -> request(line).untracked().isPresent());
        assertThat(List.of("systemd-run -q mysqld --user mysql", "run0 -u app /srv/db"))
                .allMatch(line -> request(line).mayStart("run-1.service"));
    }

    @Test
    void startingATimerOrPathUnitIsReported() {
        assertThat(request("systemctl start nightly.timer").untracked()).isPresent();
        assertThat(request("systemctl enable --now inbox.path").untracked()).isPresent();
        assertThat(List.of("systemctl start app.socket", "systemd-run --timer-property=OnCalendar=daily /srv/job",
                "systemd-run -u job --path-property PathExists=/srv/in /srv/job"))
                .allMatch(line -> request(line).untracked().isPresent());
        assertThat(List.of("systemctl stop nightly.timer", "systemctl disable --now apt-daily.timer",
                "systemctl mask --now inbox.path", "systemctl start docker.socket",
                "systemd-run --scope /srv/db --on-error=exit"))
                .noneMatch(line -> request(line).untracked().isPresent());
    }

    @Test
    void aContainerIsRecognisedByImageNameOrProject() {
        assertThat(List.of("docker run postgres:15 --name x", "docker run --name=db postgres:15", "docker start db",
                "docker start 0123456789ab", "docker-compose up", "docker-compose -f ./compose.yaml up"))
                .allMatch(line -> request(line).names(DB));
        assertThat(List.of("docker run --name web postgres:15", "docker run --link db nginx", "docker start web",
                "docker-compose -f /other.yaml up")).noneMatch(line -> request(line).names(DB));
        assertThat(request("docker logs -f db").mayStart("docker-" + ID + ".scope")).isFalse();
    }
}
