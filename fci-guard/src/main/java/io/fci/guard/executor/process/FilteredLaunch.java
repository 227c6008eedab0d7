package io.fci.guard.executor.process;

import io.fci.guard.host.RefusedException;
import io.fci.guard.linux.Descriptor;
import io.fci.guard.linux.Launch;
import io.fci.guard.linux.ListenFilter;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// Gives a program the table of a [ListenFilter] if its environment asks for one. The variable then holds the number of
/// the descriptor, or why there is none: only the program knows whether it may run without a filter.
record FilteredLaunch(Launch launch) implements AutoCloseable {
    private static final String VARIABLE = "FCI_LISTEN_FILTER=";
    private static final String REQUEST = VARIABLE + "requested";

    interface Attachment {
        Descriptor attach() throws IOException, RefusedException;
    }

    /// @param plain hands over no descriptors
    static FilteredLaunch of(Launch plain, Attachment filter) throws RefusedException {
        var environment = new ArrayList<>(plain.environment());
        if (!environment.remove(REQUEST)) {
            return new FilteredLaunch(plain);
        }
        List<Descriptor> table = List.of();
        try {
            table = List.of(filter.attach());
            environment.add(VARIABLE + Launch.FIRST_HANDED);
        } catch (IOException e) {
            environment.add(VARIABLE + e.getMessage());
        }
        return new FilteredLaunch(new Launch(plain.argv(), environment, plain.output(), plain.directory(), table));
    }

    @Override
    public void close() {
        launch.handed().forEach(Descriptor::close);
    }
}
