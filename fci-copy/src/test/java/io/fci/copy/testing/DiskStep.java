package io.fci.copy.testing;

/// A file operation that a process of a copy is about to perform. Paths are relative to [TestCopy#disk].
///
/// @param target the new name of a rename or a link; otherwise the same as `path`
public record DiskStep(String program, Operation operation, String path, String target) {
    /// `WRITE` creates a directory, or opens a file to create or overwrite it.
    public enum Operation {
        WRITE, CHMOD, SYNC, RENAME, LINK, DELETE
    }

    public boolean isByDriver() {
        return program.equals("java");
    }

    public boolean is(Operation expected, String targetPattern) {
        return operation == expected && target.matches(targetPattern);
    }

    @Override
    public String toString() {
        return program + " " + operation + " " + path + (target.equals(path) ? "" : " to " + target);
    }
}
