package io.trireme.api.codec;

import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.scanner.Scanner;
import org.yaml.snakeyaml.scanner.ScannerImpl;
import org.yaml.snakeyaml.tokens.Token;

/**
 * SnakeYAML's scanner with a bound on its work. For each token, it visits every open brace and
 * bracket that may begin a key, so a token costs as much as it is deep.
 */
final class YamlScanner implements Scanner {
    /** The limit of the sum of all tokens' depths: about half a second. */
    private static final long WORK_MAX = 50_000_000;

    private final Scanner scanner;
    private int depth;
    private long work;

    YamlScanner(String text) {
        scanner = new ScannerImpl(new YamlCharacters(text), new LoaderOptions());
    }

    /** The number of braces and brackets that are open before the next token. */
    int depth() {
        return depth;
    }

    @Override
    public Token getToken() {
        work += depth;
        if (work > WORK_MAX) {
            throw new YAMLException("too many values are nested deeply in braces and brackets");
        }
        Token token = scanner.getToken();
        switch (token.getTokenId()) {
            case FlowMappingStart, FlowSequenceStart -> depth++;
            case FlowMappingEnd, FlowSequenceEnd -> depth = Math.max(0, depth - 1);
            default -> {}
        }
        return token;
    }

    @Override
    public Token peekToken() {
        return scanner.peekToken();
    }

    @Override
    public boolean checkToken(Token.ID choice) {
        return scanner.checkToken(choice);
    }

    @Override
    public boolean checkToken(Token.ID... choices) {
        return scanner.checkToken(choices);
    }

    @Override
    public void resetDocumentIndex() {
        scanner.resetDocumentIndex();
    }
}
