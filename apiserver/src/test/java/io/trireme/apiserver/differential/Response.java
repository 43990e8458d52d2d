package io.trireme.apiserver.differential;

import java.util.List;

/**
 * A response as it was received.
 *
 * @param warnings the values of the Warning headers
 */
record Response(int status, List<String> warnings, String body) {}
