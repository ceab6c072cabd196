package io.submarine.cluster.testing;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.util.stream.Stream;

import org.junit.jupiter.api.ClassTemplate;
import org.junit.jupiter.api.extension.ClassTemplateInvocationContext;
import org.junit.jupiter.api.extension.ClassTemplateInvocationContextProvider;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;

/**
 * Runs a test class twice, so that its {@link Instances} use a server list first, and
 * then database mode.
 */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@ClassTemplate
@ExtendWith(InBothModes.Provider.class)
public @interface InBothModes {

	/** The mode of one run of the class. */
	enum Mode implements ClassTemplateInvocationContext {

		SERVER_LIST, DATABASE;

		static Mode of(ExtensionContext context) {
			return context.getStore(Namespace.GLOBAL).getOrDefault(Mode.class, Mode.class, SERVER_LIST);
		}

		@Override
		public String getDisplayName(int invocationIndex) {
			return name();
		}

		@Override
		public void prepareInvocation(ExtensionContext context) {
			context.getStore(Namespace.GLOBAL).put(Mode.class, this);
		}

	}

	/** Provides one run for each mode. */
	final class Provider implements ClassTemplateInvocationContextProvider {

		@Override
		public boolean supportsClassTemplate(ExtensionContext context) {
			return true;
		}

		@Override
		public Stream<Mode> provideClassTemplateInvocationContexts(ExtensionContext context) {
			return Stream.of(Mode.values());
		}

	}

}
