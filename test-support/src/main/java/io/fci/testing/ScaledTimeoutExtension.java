package io.fci.testing;

import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.InvocationInterceptor;
import org.junit.jupiter.api.extension.ReflectiveInvocationContext;
import org.junit.platform.commons.support.AnnotationSupport;

/// Enforces `@Timeout` and JUnit's default timeouts through [TestTimeouts]. JUnit cannot scale them, so the build turns
/// its enforcement off while `FCI_TIMEOUT_SCALE` is set, and this extension takes over.
public final class ScaledTimeoutExtension implements InvocationInterceptor {
    @Override
    public void interceptBeforeAllMethod(Invocation<Void> invocation, ReflectiveInvocationContext<Method> call,
            ExtensionContext context) throws Throwable {
        run(invocation, call, context, setting(context, Timeout.DEFAULT_BEFORE_ALL_METHOD_TIMEOUT_PROPERTY_NAME));
    }

    @Override
    public void interceptBeforeEachMethod(Invocation<Void> invocation, ReflectiveInvocationContext<Method> call,
            ExtensionContext context) throws Throwable {
        run(invocation, call, context, Optional.empty());
    }

    @Override
    public void interceptAfterEachMethod(Invocation<Void> invocation, ReflectiveInvocationContext<Method> call,
            ExtensionContext context) throws Throwable {
        run(invocation, call, context, Optional.empty());
    }

    @Override
    public void interceptAfterAllMethod(Invocation<Void> invocation, ReflectiveInvocationContext<Method> call,
            ExtensionContext context) throws Throwable {
        run(invocation, call, context, Optional.empty());
    }

    @Override
    public void interceptTestMethod(Invocation<Void> invocation, ReflectiveInvocationContext<Method> call,
            ExtensionContext context) throws Throwable {
        run(invocation, call, context, inherited(context));
    }

    @Override
    public void interceptTestTemplateMethod(Invocation<Void> invocation, ReflectiveInvocationContext<Method> call,
            ExtensionContext context) throws Throwable {
        run(invocation, call, context, inherited(context));
    }

    @Override
    public <T> T interceptTestFactoryMethod(Invocation<T> invocation, ReflectiveInvocationContext<Method> call,
            ExtensionContext context) throws Throwable {
        return run(invocation, call, context, inherited(context));
    }

    private static <T> T run(Invocation<T> invocation, ReflectiveInvocationContext<Method> call,
            ExtensionContext context, Optional<Duration> fallback) throws Throwable {
        if (!context.getConfigurationParameter(Timeout.TIMEOUT_MODE_PROPERTY_NAME).orElse("").equals("disabled")) {
            return invocation.proceed();
        }
        var timeout = annotated(call.getExecutable()).or(() -> fallback)
                .or(() -> setting(context, Timeout.DEFAULT_TIMEOUT_PROPERTY_NAME));
        return timeout.isEmpty() ? invocation.proceed() : runWithin(TestTimeouts.scaled(timeout.get()), invocation);
    }

    private static <T> T runWithin(Duration timeout, Invocation<T> invocation) throws Throwable {
        var thread = Thread.currentThread();
        var settled = new AtomicBoolean();
        var timer = Executors.newSingleThreadScheduledExecutor();
        timer.schedule(() -> {
            synchronized (settled) {
                if (!settled.getAndSet(true)) {
                    thread.interrupt();
                }
            }
        }, timeout.toMillis(), TimeUnit.MILLISECONDS);
        T result = null;
        Throwable failure = null;
        try {
            result = invocation.proceed();
        } catch (Throwable e) {
            failure = e;
        }
        timer.shutdownNow();
        synchronized (settled) {
            if (settled.getAndSet(true)) {
                Thread.interrupted();
                throw new TimeoutException("timed out after " + timeout).initCause(failure);
            }
        }
        if (failure != null) {
            throw failure;
        }
        return result;
    }

    private static Optional<Duration> inherited(ExtensionContext context) {
        return context.getElement().flatMap(ScaledTimeoutExtension::annotated)
                .or(() -> context.getParent().flatMap(ScaledTimeoutExtension::inherited));
    }

    private static Optional<Duration> annotated(AnnotatedElement element) {
        return AnnotationSupport.findAnnotation(element, Timeout.class)
                .map(timeout -> Duration.of(timeout.value(), timeout.unit().toChronoUnit()));
    }

    /// The POMs give these in seconds, like `60 s`.
    private static Optional<Duration> setting(ExtensionContext context, String name) {
        return context.getConfigurationParameter(name, text -> Duration.parse("PT" + text.replace(" ", "")));
    }
}
