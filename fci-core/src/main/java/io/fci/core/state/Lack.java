package io.fci.core.state;

import java.util.List;
import java.util.stream.Collectors;

/// What a node said that it lacks of what a group needs.
///
/// @param words to follow the node's name: "has no program /usr/sbin/nginx"
public record Lack(Need need, String words) {
    /// So many are remembered of a node and a group: whoever mends them is told of the others then.
    public static final int MOST = 4;
    public static final int LONGEST = 300;

    /// In no more words than are remembered.
    public static Lack of(Need need, String words) {
        return new Lack(need, words.length() <= LONGEST ? words : words.substring(0, LONGEST - 3) + "...");
    }

    public static Message message(List<Lack> lacks) {
        return MessageCode.ALL_OF.join(lacks.stream().map(Lack::words).toList());
    }

    /// All of a node.
    public static String words(List<Lack> lacks) {
        return lacks.stream().map(Lack::words).collect(Collectors.joining(" and "));
    }
}
