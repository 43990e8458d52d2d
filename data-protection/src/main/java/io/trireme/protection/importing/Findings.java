package io.trireme.protection.importing;

import java.util.ArrayList;
import java.util.List;

/** The parts of the old cluster that do not come along, by their severity. */
final class Findings {
    /** The new cluster does not need these. */
    final Omissions skipped = new Omissions();

    /** The import needs consent for these. */
    final Omissions lost = new Omissions();

    final List<String> warnings = new ArrayList<>();
}
