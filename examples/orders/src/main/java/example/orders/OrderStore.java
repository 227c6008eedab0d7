package example.orders;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;

/// Orders in a SQL database that rejects an instance once a later one has used it.
///
/// A lease check alone cannot do that: a machine may be paused between the check and the write.
final class OrderStore implements AutoCloseable {
    private final Connection connection;
    private final long epoch;

    /// A later owner has used the database.
    static final class FencedException extends SQLException {
        private static final long serialVersionUID = 1L;

        FencedException(long epoch) {
            super("epoch " + epoch + " is fenced by a later owner");
        }
    }

    private interface Work<T> {
        T run() throws SQLException;
    }

    private OrderStore(Connection connection, long epoch) {
        this.connection = connection;
        this.epoch = epoch;
    }

    /// When this returns, no earlier epoch can read or write any more.
    static OrderStore open(String jdbcUrl, long epoch) throws SQLException {
        var connection = DriverManager.getConnection(jdbcUrl);
        try (var sql = connection.createStatement()) {
            sql.execute("CREATE TABLE IF NOT EXISTS orders (id TEXT PRIMARY KEY, item TEXT NOT NULL)");
            sql.execute("CREATE TABLE IF NOT EXISTS fence (id INTEGER PRIMARY KEY, epoch BIGINT NOT NULL)");
            sql.execute("INSERT INTO fence VALUES (1, 0) ON CONFLICT DO NOTHING");
            connection.setAutoCommit(false);
            var store = new OrderStore(connection, epoch);
            return store.fenced(() -> store);
        } catch (SQLException e) {
            connection.close();
            throw e;
        }
    }

    void place(String id, String item) throws SQLException {
        fenced(() -> {
            try (var insert = connection.prepareStatement("INSERT INTO orders VALUES (?, ?) ON CONFLICT DO NOTHING")) {
                insert.setString(1, id);
                insert.setString(2, item);
                return insert.executeUpdate();
            }
        });
    }

    long count() throws SQLException {
        return fenced(() -> {
            try (var sql = connection.createStatement(); var rows = sql.executeQuery("SELECT count(*) FROM orders")) {
                rows.next();
                return rows.getLong(1);
            }
        });
    }

    @Override
    public synchronized void close() throws SQLException {
        connection.close();
    }

    /// The update locks the fence until the commit, so the check and the work are one atomic step.
    private synchronized <T> T fenced(Work<T> work) throws SQLException {
        try (var fence = connection.prepareStatement("UPDATE fence SET epoch = ? WHERE epoch <= ?")) {
            fence.setLong(1, epoch);
            fence.setLong(2, epoch);
            if (fence.executeUpdate() == 0) {
                throw new FencedException(epoch);
            }
            var result = work.run();
            connection.commit();
            return result;
        } catch (SQLException | RuntimeException e) {
            connection.rollback();
            throw e;
        }
    }
}
