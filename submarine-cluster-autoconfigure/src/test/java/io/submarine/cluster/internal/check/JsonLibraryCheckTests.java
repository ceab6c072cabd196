package io.submarine.cluster.internal.check;

import java.net.URL;
import java.util.stream.Stream;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static org.assertj.core.api.Assertions.assertThat;

@ExtendWith(OutputCaptureExtension.class)
class JsonLibraryCheckTests {

	@Test
	void webApplicationThatHasReplacedJackson3IsWarned(CapturedOutput output) {
		JsonLibraryCheck.check(classPathWith("RestClient", "GsonAutoConfiguration"));
		assertThat(output).contains("The application uses Gson, but Submarine Cluster adds Jackson 3");
	}

	@Test
	void otherApplicationsAreNotWarned(CapturedOutput output) {
		JsonLibraryCheck.check(classPathWith("RestClient", "Jackson2AutoConfiguration", "JacksonAutoConfiguration"));
		JsonLibraryCheck.check(classPathWith("RestClient"));
		JsonLibraryCheck.check(classPathWith("GsonAutoConfiguration"));
		assertThat(output).doesNotContain("Jackson 3");
	}

	private static ClassLoader classPathWith(String... classNames) {
		return new ClassLoader(null) {

			@Override
			public URL getResource(String name) {
				return Stream.of(classNames).anyMatch((className) -> name.endsWith("/" + className + ".class"))
						? Object.class.getResource("Object.class") : null;
			}

		};
	}

}
