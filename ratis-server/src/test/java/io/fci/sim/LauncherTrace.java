package io.fci.sim;

import io.fci.guard.lease.LauncherDeadlines;
import io.fci.sim.LauncherModel.Deadline;
import io.fci.sim.LauncherModel.Message;
import io.fci.sim.LauncherModel.State;
import io.fci.sim.LauncherModel.Word;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Runs the [LauncherModel] for one guard on random inputs, with most times at or next to a boundary. It gives the
/// same inputs to a [ScriptedLauncher], and lists what that must print.
final class LauncherTrace implements LauncherModel.Machine {
    private static final int ROUNDS = 40;
    private static final Map<Word, String> LETTERS = Map.of(Word.VERIFYING, "S", Word.VERIFIED, "V",
            Word.NOTHING_HELD, "Q", Word.ALIVE, "A");

    final List<String> expected = new ArrayList<>();
    final Set<String> transitions = new TreeSet<>();
    /// Each boundary that was met in a state where it matters, with the distance from it: -1, 0 or 1.
    final Set<String> boundariesMet = new TreeSet<>();
    private final boolean slowFreeze;
    private final Dice dice;
    private final ScriptedLauncher script;
    private final ScriptedLauncher.Guard guard;
    private final LauncherModel model = new LauncherModel(this);
    private final Set<String> killed = new TreeSet<>();
    /// The messages since the last newline that the launcher saw, the text that it has of them, and the rest.
    private final List<Message> joined = new ArrayList<>();
    private String received = "";
    private String outstanding = "";
    private State state = State.IDLE;
    private long now;
    private boolean unread;
    private boolean removing;
    private boolean silent;

    /// @param slowFreeze each freeze lasts until about the time of the escalation
    LauncherTrace(Dice dice, ScriptedLauncher script, boolean slowFreeze) {
        this.slowFreeze = slowFreeze;
        this.dice = dice;
        this.script = script;
        this.guard = new ScriptedLauncher.Guard(60, dice.oneIn(2), dice.oneIn(2), dice.between(0, 30),
                dice.between(1, 150));
        this.now = dice.between(20, dice.oneIn(2) ? 100 : 10_000_000_000L);
    }

    /// Ends in a wait, which the caller answers.
    void generate() {
        script.start(guard);
        expected.add("start guard");
        for (int i = 0; i < ROUNDS; i++) {
            readPipe(round());
        }
        silent = dice.oneIn(10) && model.memory().quiet() >= 0;
        while (silent) {
            timeOut(round(), "");
        }
        round();
    }

    private long round() {
        if (state != State.HELD && state != State.THAWING) {
            meet("stuck", model.memory().quiet() - LauncherModel.STUCK);
        }
        long wait = model.step();
        var memory = model.memory();
        expect("wait " + ScriptedLauncher.seconds(wait) + ": " + memory.state().name().toLowerCase(Locale.ROOT) + " "
                + (memory.relaxed() ? "R" : "") + (memory.verifying() ? "S" : "") + (memory.verified() ? "V" : "")
                + " expiry=" + memory.expiry() + " freeze=" + memory.freeze() + " escalate=" + memory.escalate()
                + " window=" + memory.window() + " latest=" + memory.latest() + " next_sweep=" + memory.nextSweep()
                + " quiet=" + memory.quiet());
        return wait;
    }

    private void expect(String line) {
        noteTransition();
        expected.add(line);
    }

    private void noteTransition() {
        var next = model.memory().state();
        if (next != state) {
            transitions.add(state + " -> " + next);
            state = next;
        }
    }

    // ---- the pipe

    private void readPipe(long wait) {
        if (outstanding.isEmpty()) {
            if (!dice.oneIn(state == State.IDLE ? 2 : 3)) {
                timeOut(wait, "");
                return;
            }
            send();
        }
        var text = outstanding;
        if (dice.oneIn(5)) {
            // The wait ends within the line, or just at its end, which loses the newline.
            int length = dice.oneIn(2) ? text.length() : dice.roll(text.length());
            outstanding = text.substring(length);
            timeOut(wait, text.substring(0, length));
        } else {
            script.line(text);
            joined.forEach(model::receive);
            joined.clear();
            received = "";
            outstanding = "";
            noteTransition();
        }
    }

    private void timeOut(long wait, String text) {
        script.timeout(text);
        received += text;
        Stream.of(Word.VERIFYING, Word.VERIFIED).filter(word -> received.equals(LETTERS.get(word)))
                .forEach(model::take);
        model.timedOut(wait);
    }

    private void send() {
        Message message = dice.oneIn(state == State.IDLE || state == State.ESCALATED ? 2 : 5)
                ? deadline()
                : dice.pick(List.of(Word.VERIFYING, Word.VERIFYING, Word.VERIFIED, Word.VERIFIED, Word.NOTHING_HELD,
                        Word.ALIVE));
        // Of joined lines, nothing counts before the last of these.
        if (message instanceof Deadline || message == Word.NOTHING_HELD) {
            joined.clear();
        }
        joined.add(message);
        outstanding = switch (message) {
            case Word word -> LETTERS.get(word);
            case Deadline(var times, _) when message.equals(shortDeadline(times.kill())) -> "D " + times.kill();
            case Deadline(var times, var relaxed) -> "D " + times.kill() + " " + times.freeze() + " "
                    + times.escalate() + " " + times.window() + (relaxed ? " 1" : "");
        };
    }

    private Deadline deadline() {
        long freeze = now + dice.between(-3, dice.oneIn(3) ? 60 : 8);
        long window = dice.between(1, dice.oneIn(4) ? 50 : 10);
        long escalate = freeze + dice.between(window / 2, window);
        return dice.oneIn(12)
                ? shortDeadline(freeze)
                : new Deadline(new LauncherDeadlines(dice.between(freeze, escalate), freeze, escalate, window),
                        dice.oneIn(4));
    }

    /// What a line with only one number means.
    private static Deadline shortDeadline(long time) {
        return new Deadline(new LauncherDeadlines(time, time, time, 0), false);
    }

    // ---- the clock

    @Override
    public long now() {
        var boundaries = boundaries();
        var ahead = boundaries.values().stream().flatMap(time -> Stream.of(time - 1, time, time + 1))
                .filter(time -> time >= now).sorted().limit(dice.oneIn(6) ? Long.MAX_VALUE : 3).toList();
        if (dice.oneIn(100)) {
            now += dice.roll(1_000);
        } else {
            now = ahead.isEmpty() || dice.oneIn(2) ? now + dice.roll(2) : dice.pick(ahead);
        }
        boundaries.forEach((name, time) -> meet(name, now - time));
        // An unread line makes the wait as short as can be, so the silence approaches its limit in single steps.
        unread = silent && state != State.HELD && state != State.THAWING
                ? model.memory().quiet() >= LauncherModel.STUCK - LauncherModel.MAX_WAIT
                : dice.oneIn(8);
        removing &= !dice.oneIn(12);
        script.clock(now, unread, removing);
        return now;
    }

    private Map<String, Long> boundaries() {
        var memory = model.memory();
        var times = new TreeMap<String, Long>();
        if (state == State.HELD || state == State.THAWING) {
            times.put("last tick", memory.freeze() - LauncherModel.TICK);
            times.put("freeze", memory.freeze());
            times.put("pause", memory.escalate());
        } else if (state != State.IDLE) {
            times.put("sweep", memory.nextSweep());
            times.put("tick before sweep", memory.nextSweep() - LauncherModel.TICK);
            times.put("lease limit", memory.expiry() + guard.leaseLimit());
            times.put("fenced limit", memory.expiry() + guard.fencedLimit());
        }
        if (state == State.EXPIRED) {
            times.put("expiry", memory.expiry());
            times.put("extension", memory.escalate() - memory.window() / 2);
            times.put(memory.verifying() ? "latest" : "escalate",
                    memory.verifying() ? memory.latest() : memory.escalate());
        }
        return times;
    }

    private void meet(String boundary, long distance) {
        if (Math.abs(distance) <= 1) {
            boundariesMet.add(boundary + " " + distance);
        }
    }

    // ---- the machine

    @Override
    public boolean hasUnreadLine() {
        return unread;
    }

    @Override
    public boolean isRemoving() {
        return removing;
    }

    @Override
    public boolean hasAddresses() {
        return guard.hasAddresses();
    }

    @Override
    public void freeze() {
        expect("freezers 1");
        if (slowFreeze) {
            now = Math.max(now, model.memory().escalate() + dice.between(-1, 1));
        }
    }

    @Override
    public void thaw() {
        expect("freezers 0");
    }

    @Override
    public boolean killUnits() {
        expect("kill units");
        return guard.hasUnits();
    }

    @Override
    public void sweep() {
        for (var group : ScriptedLauncher.GROUPS) {
            boolean fenced = group.equals("fenced");
            if (group.equals("unlisted") || killed.contains(group)
                    || !model.spares(fenced ? guard.fencedLimit() : guard.leaseLimit(), fenced)) {
                killed.add(group);
            }
        }
        expect("sweep" + killedCgroups());
    }

    @Override
    public void startRemoval(boolean groups) {
        removing = true;
        expect("remove addresses");
        expect("remove groups" + (groups ? killedCgroups() : ""));
    }

    private String killedCgroups() {
        return killed.stream().map(group -> " " + group + "/").collect(Collectors.joining());
    }

    @Override
    public void killGuard() {
        silent = false;
        expect("kill -KILL");
        expect("kill groups");
    }
}
