import io.fci.cli.Fci;
import io.fci.cli.output.Terminal;
import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import picocli.codegen.docgen.manpage.ManPageGenerator;

/// Writes an AsciiDoc man page for `fci` and for each of its commands to the given directory.
final class ManPages {
    public static void main(String[] args) throws IOException {
        var terminal = new Terminal(new PrintWriter(System.out), new PrintWriter(System.err), false);
        // A line break in a synopsis would split its AsciiDoc markup.
        var spec = Fci.line(terminal).setUsageHelpWidth(10_000).getCommandSpec();
        System.exit(ManPageGenerator.generateManPage(new File(args[0]), null, new boolean[0], true, spec));
    }
}
