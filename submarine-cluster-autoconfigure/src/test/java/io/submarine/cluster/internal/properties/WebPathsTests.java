package io.submarine.cluster.internal.properties;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import org.springframework.boot.web.context.reactive.GenericReactiveWebApplicationContext;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.mock.env.MockEnvironment;

import static org.assertj.core.api.Assertions.assertThat;

class WebPathsTests {

	@ParameterizedTest
	@CsvSource(delimiter = '|', textBlock = """
			false | server.servlet.context-path        | /        | ''     | /actuator      | /actuator
			false | server.servlet.context-path        | '/shop ' | /shop  | /shop/actuator | /actuator
			false | server.servlet.context-path        | /a b     | /a%20b | /a b/actuator  | /actuator
			false | spring.mvc.servlet.path            | /mvc/    | ''     | /mvc/actuator  | /actuator
			false | spring.webflux.base-path           | /api     | ''     | /actuator      | /actuator
			false | management.server.base-path        | ops      | ''     | /actuator      | /ops/actuator
			false | management.endpoints.web.base-path | /        | ''     | ''             | ''
			true  | spring.webflux.base-path           | api      | /api   | /api/actuator  | /actuator
			true  | spring.webflux.base-path           | /%20/    | /%20   | /%20/actuator  | /actuator
			true  | server.servlet.context-path        | /shop    | ''     | /actuator      | /actuator
			true  | spring.mvc.servlet.path            | /mvc     | ''     | /actuator      | /actuator
			""")
	void pathsAreThoseThatSpringBootServes(boolean reactive, String property, String value, String root,
			String actuator, String onSeparatePort) {
		GenericApplicationContext context = reactive ? new GenericReactiveWebApplicationContext()
				: new GenericApplicationContext();
		context.setEnvironment(new MockEnvironment().withProperty(property, value));
		WebPaths paths = new WebPaths(context);
		assertThat(paths.encodedRoot()).isEqualTo(root);
		assertThat(paths.actuator(false)).isEqualTo(actuator);
		assertThat(paths.actuator(true)).isEqualTo(onSeparatePort);
	}

}
