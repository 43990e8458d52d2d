package io.trireme.apiserver.differential;

import tools.jackson.databind.JsonNode;

import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * An open watch of one server.
 *
 * @param events all so far
 * @param ended whether the server ended the watch
 */
record Watch(Supplier<List<JsonNode>> events, BooleanSupplier ended, Runnable close) {}
