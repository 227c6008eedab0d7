package io.fci.cli.output;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;

/// Columns of text, as wide as they must be; no trailing blanks, so that what is piped is clean.
public final class Table {
    private static final int GAP = 2;
    private static final int MIN_WRAPPED_WIDTH = 30;

    private final List<List<String>> rows = new ArrayList<>();
    private final String indent;

    public Table(String indent, String... headings) {
        this.indent = indent;
        rows.add(List.of(headings));
    }

    /// An empty cell is shown as '-', so that a script can count columns.
    public void row(String... cells) {
        rows.add(List.of(cells).stream().map(c -> c.isEmpty() ? "-" : c).toList());
    }

    public List<String> lines() {
        return lines(TerminalWidth.columns());
    }

    /// Wraps the columns that do not fit. They continue below the row if too little room is left beside it.
    List<String> lines(int maxWidth) {
        int columns = rows.getFirst().size();
        var starts = new int[columns + 1];
        starts[0] = indent.length();
        for (int i = 0; i < columns; i++) {
            int column = i;
            starts[i + 1] = starts[i] + rows.stream().mapToInt(row -> row.get(column).length()).max().orElse(0) + GAP;
        }
        int fitting = columns;
        while (fitting > 1 && starts[fitting] - GAP > maxWidth) {
            fitting--;
        }
        boolean beside = fitting == columns - 1 && maxWidth - starts[fitting] >= MIN_WRAPPED_WIDTH;
        var lines = new ArrayList<String>();
        for (var row : rows) {
            var line = new StringBuilder(indent);
            for (int i = 0; i < fitting; i++) {
                line.append(row.get(i)).repeat(' ', starts[i + 1] - starts[i] - row.get(i).length());
            }
            if (beside) {
                lines.addAll(LineWrap.after(line.toString(), row.getLast(), maxWidth));
            } else {
                lines.add(line.toString().stripTrailing());
                lines.addAll(below(row, fitting, maxWidth));
            }
        }
        return lines;
    }

    private List<String> below(List<String> row, int from, int maxWidth) {
        var headings = rows.getFirst();
        return IntStream.range(from, row.size()).filter(i -> !row.get(i).equals("-") && !row.equals(headings))
                .mapToObj(i -> LineWrap.after(indent + "    ",
                        headings.get(i).toLowerCase(Locale.ROOT) + ": " + row.get(i), maxWidth))
                .flatMap(List::stream).toList();
    }
}
