package io.fci.cli.credentials;

import java.io.IOException;
import java.net.URISyntaxException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.function.UnaryOperator;

/// Runs [SelfSignedKey]. Bouncy Castle is not on the command's class path, where every command would open its large
/// signed jars; it is loaded from the daemon's jars in the same directory.
final class KeyGenerators {
    private static final String GENERATOR = "io.fci.cli.credentials.SelfSignedKey";

    private KeyGenerators() {}

    /// A new key followed by its certificate, as PEM.
    static String generate(String name) {
        var own = KeyGenerators.class.getClassLoader();
        try {
            if (own.getResource("org/bouncycastle/cert/X509CertificateHolder.class") != null) {
                return generate(own, name);
            }
            try (var loader = new URLClassLoader(jars(), ClassLoader.getPlatformClassLoader())) {
                return generate(loader, name);
            }
        } catch (IOException | URISyntaxException | ReflectiveOperationException | NoClassDefFoundError e) {
            throw new IllegalStateException("cannot load Bouncy Castle from FCI's lib directory: " + e, e);
        }
    }

    @SuppressWarnings("unchecked")
    private static String generate(ClassLoader loader, String name) throws ReflectiveOperationException {
        return ((UnaryOperator<String>) loader.loadClass(GENERATOR).getConstructor().newInstance()).apply(name);
    }

    private static URL[] jars() throws IOException, URISyntaxException {
        var own = KeyGenerators.class.getProtectionDomain().getCodeSource().getLocation();
        var jars = new ArrayList<URL>();
        jars.add(own);
        try (var found = Files.newDirectoryStream(Path.of(own.toURI()).getParent(), "bc{pkix,prov,util}-*.jar")) {
            for (var jar : found) {
                jars.add(jar.toUri().toURL());
            }
        }
        return jars.toArray(URL[]::new);
    }
}
