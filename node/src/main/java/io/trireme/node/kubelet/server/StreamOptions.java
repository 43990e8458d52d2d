package io.trireme.node.kubelet.server;

import io.trireme.apiserver.QueryParameters;

/** The standard streams that an exec or attach request asks for. */
record StreamOptions(boolean stdin, boolean stdout, boolean stderr, boolean tty) {
    static StreamOptions parse(QueryParameters query) {
        boolean tty = query.text("tty").equals("1");
        // A terminal has one output.
        boolean stderr = query.text("error").equals("1") && !tty;
        var options =
                new StreamOptions(
                        query.text("input").equals("1"),
                        query.text("output").equals("1"),
                        stderr,
                        tty);
        if (!options.stdin && !options.stdout && !options.stderr) {
            throw Rejections.of(400, "you must specify at least 1 of stdin, stdout, stderr");
        }
        return options;
    }
}
