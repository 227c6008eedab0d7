package io.fci.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/// DashboardIT runs the dashboard's bundle in a browser.
class ModuleBundleTest {
    @Test
    void eachModuleComesOnceAndBeforeItsImporters() {
        var sources = Map.of("/app.js",
                "import f from \"./lib/f.js\";\nimport { b, c as d } from \"./b.js\";\nf(b, d);",
                "/lib/f.js", "import{b as n}from\"../b.js\";export default function(){return import(\"/x.js\")}",
                "/b.js", "// Does not export much.\nexport async function* b() {}\nvar t=1;export{t as c};");

        assertThat(ModuleBundle.of("/app.js", sources::get)).isEqualTo("""
                // /b.js
                const $module0 = (() => {
                // Does not export much.
                async function* b() {}
                var t=1;;
                ;return {b, c: t};
                })();
                // /lib/f.js
                const $module1 = (() => {
                const {b: n} = $module0;const $default = function(){return import("/x.js")}
                ;return {default: $default};
                })();
                // /app.js
                const $module2 = (() => {
                const {default: f} = $module1;
                const { b, c: d } = $module0;
                f(b, d);
                ;return {};
                })();
                """);
    }

    @Test
    void refusesWhatWouldBehaveDifferently() {
        for (var source : List.of("export let live = 1;", "export { a } from \"./b.js\";", "export * from \"./b.js\";",
                "import * as b from \"./b.js\";", "import { h } from \"preact\";", "import { a } from \"./a.js\";")) {
            assertThatThrownBy(() -> ModuleBundle.of("/a.js", _ -> source)).as(source)
                    .isInstanceOf(IllegalArgumentException.class).hasMessageStartingWith("/a.js ");
        }
    }

    @Test
    void theDashboardCanBeBundledWithoutItsGraphLibrary() {
        var files = new StaticFiles("/dashboard");

        assertThat(new String(files.get("/app.bundle.js", Optional.empty()).body, StandardCharsets.UTF_8))
                .contains("// /vendor/preact.js", "// /views/group.js").doesNotContain("// /vendor/dagre.js");
        assertThat(new String(files.get("/app.bundle.css", Optional.empty()).body, StandardCharsets.UTF_8))
                .contains(":root", ".headline").doesNotContain("@import");
    }
}
