package io.submarine.cluster.internal.support.classpath;

import java.io.IOException;
import java.net.URI;
import java.security.CodeSigner;
import java.security.CodeSource;
import java.security.ProtectionDomain;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.aop.framework.ProxyFactory;
import org.springframework.asm.ClassWriter;
import org.springframework.asm.Opcodes;
import org.springframework.asm.Type;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.SchedulingConfiguration;
import org.springframework.stereotype.Service;

import static org.assertj.core.api.Assertions.assertThat;

class BeanMethodsTests {

	@Test
	void frameworkClassIsSkippedButItsSubclassesAreNot() {
		class Custom extends SchedulingConfiguration {

		}
		assertThat(BeanMethods.annotatedWith(SchedulingConfiguration.class, Bean.class)).isEmpty();
		assertThat(BeanMethods.annotatedWith(Custom.class, Bean.class)).isNotEmpty();
	}

	@Test
	void proxyOfAFrameworkClassIsScannedForTheInterfacesOfTheApplication() {
		ProxyFactory factory = new ProxyFactory(new SchedulingConfiguration());
		factory.addInterface(Work.class);
		assertThat(BeanMethods.annotatedWith(factory.getProxy().getClass(), Scheduled.class)).hasSize(1);
		factory.setProxyTargetClass(true);
		assertThat(BeanMethods.annotatedWith(factory.getProxy().getClass(), Scheduled.class)).hasSize(1);
	}

	@Test
	void applicationClassInAPackageOfAFrameworkIsScanned() {
		Class<?> type = defineInSpringPackage(Deprecated.class, Work.class.getProtectionDomain());
		assertThat(BeanMethods.annotatedWith(type, Scheduled.class)).hasSize(1);
	}

	@ParameterizedTest
	@ValueSource(classes = { Service.class, Configuration.class })
	void componentInAPackageAndAJarThatAreNamedLikeAFrameworkIsScanned(Class<?> stereotype) throws IOException {
		CodeSource jar = new CodeSource(URI.create("file:/spring-security-demo-1.0.jar").toURL(), (CodeSigner[]) null);
		Class<?> type = defineInSpringPackage(stereotype, new ProtectionDomain(jar, null));
		assertThat(BeanMethods.annotatedWith(type, Scheduled.class)).hasSize(1);
	}

	private static Class<?> defineInSpringPackage(Class<?> annotation, ProtectionDomain domain) {
		ClassWriter writer = new ClassWriter(0);
		writer.visit(Opcodes.V17, Opcodes.ACC_ABSTRACT, "org/springframework/security/samples/Report", null,
				"java/lang/Object", new String[] { Type.getInternalName(Work.class) });
		writer.visitAnnotation(Type.getDescriptor(annotation), true).visitEnd();
		return new ClassLoader(Work.class.getClassLoader()) {
			Class<?> define(byte[] bytes) {
				return defineClass(null, bytes, 0, bytes.length, domain);
			}
		}.define(writer.toByteArray());
	}

	public interface Work {

		@Scheduled(fixedRate = 1)
		@Scheduled(fixedRate = 2)
		void run();

	}

}
