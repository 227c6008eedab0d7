package io.fci.api.codec;

import io.fci.core.state.Names;
import io.fci.core.state.ResourceName;
import io.fci.core.state.ResourceSpec.AnyOf;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// Dependencies as Windows Server failover clustering writes them: `([ip1] or [ip2]) and [disk]`. An AND of ORs and nothing
/// else; parentheses stand around each OR that is a part of an AND, and may stand around any other part.
final class DependencyExpression {
    private static final Pattern TOKEN = Pattern.compile("\\s*(?:\\[([^\\[\\]]*)\\]|(and|or)\\b|([()]))\\s*",
            Pattern.CASE_INSENSITIVE);

    private final String field;
    private final String text;
    private final Matcher tokens;
    private boolean more;

    private DependencyExpression(String field, String text) {
        this.field = field;
        this.text = text;
        this.tokens = TOKEN.matcher(text);
        next();
    }

    /// @param text not blank
    static List<AnyOf> parse(String field, String text) {
        var expression = new DependencyExpression(field, text);
        var clauses = expression.expression();
        if (expression.more) {
            throw expression.wrong(expression.keyword("or")
                    ? "mixes 'or' and 'and': put parentheses around the alternatives"
                    : "has unexpected trailing text");
        }
        return clauses;
    }

    static String text(List<AnyOf> clauses) {
        return clauses.stream()
                .map(clause -> clauses.size() > 1 && clause.members().size() > 1
                        ? "(" + text(clause) + ")"
                        : text(clause))
                .collect(Collectors.joining(" and "));
    }

    private static String text(AnyOf clause) {
        return clause.members().stream().map(member -> "[" + member + "]").collect(Collectors.joining(" or "));
    }

    private List<AnyOf> expression() {
        var clauses = new ArrayList<AnyOf>();
        boolean enclosed = symbol("(");
        clauses.add(clause());
        // Without parentheses an OR is the whole of it.
        boolean bare = !enclosed && clauses.getFirst().members().size() > 1;
        while (!bare && keyword("and")) {
            next();
            enclosed = symbol("(");
            var clause = clause();
            clauses.add(clause);
            if (!enclosed && clause.members().size() > 1) {
                throw wrong("mixes 'or' and 'and': put parentheses around the alternatives");
            }
        }
        if (bare && keyword("and")) {
            throw wrong("mixes 'or' and 'and': put parentheses around the alternatives");
        }
        return clauses;
    }

    private AnyOf clause() {
        boolean enclosed = symbol("(");
        if (enclosed) {
            next();
        }
        var members = new ArrayList<ResourceName>();
        members.add(member());
        while (keyword("or")) {
            next();
            members.add(member());
        }
        if (enclosed) {
            if (!symbol(")")) {
                throw wrong("has a '(' without its ')', or an 'and' within parentheses");
            }
            next();
        }
        return new AnyOf(members);
    }

    private ResourceName member() {
        if (!more || tokens.group(1) == null) {
            throw wrong("lacks the name of a resource in square brackets");
        }
        var member = ApiNames.resource(field, tokens.group(1).strip());
        next();
        return member;
    }

    private boolean keyword(String word) {
        return more && word.equalsIgnoreCase(tokens.group(2));
    }

    private boolean symbol(String symbol) {
        return more && symbol.equals(tokens.group(3));
    }

    private void next() {
        int end = more ? tokens.end() : 0;
        if (end == text.length()) {
            more = false;
            return;
        }
        tokens.region(end, text.length());
        more = tokens.lookingAt();
        if (!more) {
            throw wrong("has '" + Names.abbreviate(text.substring(end).strip())
                    + "' where a name in square brackets, 'and', 'or' or a parenthesis should be");
        }
    }

    private Malformed wrong(String why) {
        return Malformed.field(field, "dependency expression '" + Names.abbreviate(text) + "' " + why
                + "; write it like ([ip1] or [ip2]) and [disk]");
    }
}
