package io.trireme.deploy.manual;

import static picocli.CommandLine.Model.UsageMessageSpec.SECTION_KEY_FOOTER;

import picocli.CommandLine;
import picocli.CommandLine.Help;

import java.util.HashMap;
import java.util.Map;

/** The layout of the help: the overview for the root, and examples at the end for all others. */
public final class HelpLayout {
    private HelpLayout() {}

    public static void apply(CommandLine root) {
        var sections = new HashMap<>(root.getHelpSectionMap());
        sections.put(SECTION_KEY_FOOTER, HelpLayout::examples);
        root.setHelpSectionMap(sections);
        root.getCommandSpec()
                .usageMessage()
                .sectionMap(Map.of(SECTION_KEY_FOOTER, _ -> Overview.text()));
    }

    private static String examples(Help help) {
        String examples = Examples.of(help.commandSpec());
        return examples.isEmpty()
                ? ""
                : "\nExamples:\n" + examples.replaceAll("(?m)^.", "  $0") + "\n";
    }
}
