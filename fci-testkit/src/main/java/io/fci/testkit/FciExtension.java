package io.fci.testkit;

import io.fci.client.FciClient;
import java.util.Objects;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolutionException;
import org.junit.jupiter.api.extension.ParameterResolver;

/// Starts a new [TestCluster] before each test and closes it afterwards. Test methods, and `@BeforeEach` and
/// `@AfterEach` methods, can declare parameters of the types [TestCluster] and [FciClient].
///
/// ```java
/// @ExtendWith(FciExtension.class)
/// class OrdersTest {
///     @Test
///     void survivesACrash(TestCluster cluster, FciClient fci) { ... }
/// }
/// ```
public final class FciExtension implements BeforeEachCallback, AfterEachCallback, ParameterResolver {
    private final TestCluster.Builder settings;

    /// Uses clusters of three nodes.
    public FciExtension() {
        this(TestCluster.builder());
    }

    /// Uses other settings, in a field with `@RegisterExtension`.
    ///
    /// @param settings such as `TestCluster.builder().nodes(5)`
    public FciExtension(TestCluster.Builder settings) {
        this.settings = Objects.requireNonNull(settings, "settings");
    }

    @Override
    public void beforeEach(ExtensionContext context) {
        store(context).put(TestCluster.class, settings.start());
    }

    @Override
    public void afterEach(ExtensionContext context) {
        var cluster = store(context).remove(TestCluster.class, TestCluster.class);
        if (cluster != null) {
            cluster.close();
        }
    }

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        var type = parameter.getParameter().getType();
        return type == TestCluster.class || type == FciClient.class;
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
        var cluster = store(context).get(TestCluster.class, TestCluster.class);
        if (cluster == null) {
            throw new ParameterResolutionException("each test has its own cluster, so constructors, @BeforeAll and"
                    + " @AfterAll methods cannot receive one; use @BeforeEach, or share a TestCluster.start()");
        }
        return parameter.getParameter().getType() == TestCluster.class ? cluster : cluster.client();
    }

    private ExtensionContext.Store store(ExtensionContext context) {
        return context.getStore(ExtensionContext.Namespace.create(this));
    }
}
