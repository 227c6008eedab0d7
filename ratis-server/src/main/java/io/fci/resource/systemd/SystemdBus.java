package io.fci.resource.systemd;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.freedesktop.dbus.DBusPath;
import org.freedesktop.dbus.annotations.DBusInterfaceName;
import org.freedesktop.dbus.annotations.DBusMemberName;
import org.freedesktop.dbus.connections.impl.DBusConnection;
import org.freedesktop.dbus.connections.impl.DBusConnectionBuilder;
import org.freedesktop.dbus.exceptions.DBusException;
import org.freedesktop.dbus.exceptions.DBusExecutionException;
import org.freedesktop.dbus.interfaces.DBusInterface;
import org.freedesktop.dbus.interfaces.Properties;
import org.freedesktop.dbus.messages.DBusSignal;
import org.freedesktop.dbus.types.UInt64;

/// One connection to systemd, as `org.freedesktop.systemd1(5)` describes it. For one thread; signals come on another.
final class SystemdBus implements AutoCloseable {
    private static final String SYSTEMD = "org.freedesktop.systemd1";
    private static final String UNIT = SYSTEMD + ".Unit";
    private static final String SERVICE = SYSTEMD + ".Service";
    private static final String STATE = "ActiveState";
    private static final Set<String> IDLE = Set.of("inactive", "failed");

    private final DBusConnection connection;
    private final Manager manager;
    /// Units that do not run, with their paths on the bus. They are not asked for again before a signal says otherwise.
    private final Map<String, String> idle = new ConcurrentHashMap<>();
    private final Consumer<String> started;

    @DBusInterfaceName(SYSTEMD + ".Manager")
    public interface Manager extends DBusInterface {
        @DBusMemberName("Subscribe")
        void subscribe();

        @DBusMemberName("LoadUnit")
        DBusPath loadUnit(String name);

        /// Sent before and after `systemctl daemon-reload`.
        final class Reloading extends DBusSignal {
            public Reloading(String path, boolean active) throws DBusException {
                super(path, active);
            }
        }
    }

    /// @param started is told of a unit that was found idle and is so no more
    SystemdBus(Path socket, Consumer<String> started) throws IOException {
        this.started = started;
        try {
            // Without a time it tries once, and does not wait for a bus to appear.
            connection = DBusConnectionBuilder.forAddress("unix:path=" + socket).withShared(false)
                    .withImportWeakReferences(true).transportConfig()
                    .withTimeout(0).back().build();
        } catch (DBusException | DBusExecutionException e) {
            throw new IOException(e.getMessage(), e);
        }
        try {
            manager = connection.getRemoteObject(SYSTEMD, "/org/freedesktop/systemd1", Manager.class, false);
            connection.addSigHandler(Properties.PropertiesChanged.class, this::heard);
            connection.addSigHandler(Manager.Reloading.class, _ -> forgetIdle());
            manager.subscribe();
        } catch (DBusException | DBusExecutionException e) {
            connection.disconnect();
            throw new IOException(e.getMessage(), e);
        }
    }

    /// Anybody on the bus may send such a signal, so it is only a reason to ask systemd.
    private void heard(Properties.PropertiesChanged signal) {
        var state = signal.getPropertiesChanged().get(STATE);
        if (state != null && !IDLE.contains(String.valueOf(state.getValue()))) {
            for (var unit : idle.keySet()) {
                if (idle.remove(unit, signal.getPath())) {
                    started.accept(unit);
                }
            }
        }
    }

    /// After a reload, a name may be an alias of another unit.
    private void forgetIdle() {
        for (var unit : idle.keySet()) {
            if (idle.remove(unit) != null) {
                started.accept(unit);
            }
        }
    }

    boolean isOpen() {
        return connection.isConnected();
    }

    /// A failure ends the connection, and with it what is remembered.
    boolean runs(String unit) throws IOException {
        if (idle.containsKey(unit)) {
            return false;
        }
        try {
            // The path is that of the real name, as in signals, also when the unit is an alias.
            var path = manager.loadUnit(unit).getPath();
            // Before the question, so that no signal falls between it and its answer.
            idle.put(unit, path);
            var properties = connection.getRemoteObject(SYSTEMD, path, Properties.class, false);
            if (IDLE.contains(properties.<String>Get(UNIT, STATE))
                    && !(unit.endsWith(".service")
                            && UnitCgroups.hasProcesses(properties.Get(SERVICE, "ControlGroup")))) {
                return false;
            }
            idle.remove(unit);
            return true;
        } catch (DBusException | DBusExecutionException | IOException e) {
            close();
            throw new IOException(e.getMessage(), e);
        }
    }

    /// The unit's `ActiveState`, or its `LoadState` if it is inactive because it cannot be loaded.
    String state(String unit) throws IOException {
        try {
            var properties = connection.getRemoteObject(SYSTEMD, manager.loadUnit(unit).getPath(), Properties.class,
                    false);
            String state = properties.Get(UNIT, STATE);
            if (!IDLE.contains(state)) {
                return state;
            }
            String load = properties.Get(UNIT, "LoadState");
            return load.equals("loaded") ? state : load;
        } catch (DBusException | DBusExecutionException e) {
            close();
            throw new IOException(e.getMessage(), e);
        }
    }

    /// systemd shows a missing watchdog as 0 or as infinity, which is -1 as a signed number.
    boolean hasWatchdog(String unit) throws IOException {
        try {
            UInt64 micros = connection.getRemoteObject(SYSTEMD, manager.loadUnit(unit).getPath(), Properties.class,
                    false).Get(SERVICE, "WatchdogUSec");
            return micros.longValue() > 0;
        } catch (DBusException | DBusExecutionException e) {
            close();
            throw new IOException(e.getMessage(), e);
        }
    }

    /// When the unit last left the active state, by `CLOCK_MONOTONIC`; 0 if it never has.
    long activeExitMicros(String unit) throws IOException {
        try {
            UInt64 micros = connection.getRemoteObject(SYSTEMD, manager.loadUnit(unit).getPath(), Properties.class,
                    false).Get(UNIT, "ActiveExitTimestampMonotonic");
            return micros.longValue();
        } catch (DBusException | DBusExecutionException e) {
            close();
            throw new IOException(e.getMessage(), e);
        }
    }

    @Override
    public void close() {
        connection.disconnect();
    }
}
