package io.submarine.cluster.internal.support.classpath;

import org.junit.jupiter.api.Test;

import org.springframework.aop.framework.ProxyFactory;
import org.springframework.asm.ClassWriter;
import org.springframework.asm.Opcodes;
import org.springframework.asm.Type;
import org.springframework.context.annotation.Bean;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.SchedulingConfiguration;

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
		ClassWriter writer = new ClassWriter(0);
		writer.visit(Opcodes.V17, Opcodes.ACC_ABSTRACT, "org/springframework/security/samples/Report", null,
				"java/lang/Object", new String[] { Type.getInternalName(Work.class) });
		Class<?> type = new ClassLoader(Work.class.getClassLoader()) {
			Class<?> define(byte[] bytes) {
				return defineClass(null, bytes, 0, bytes.length, Work.class.getProtectionDomain());
			}
		}.define(writer.toByteArray());
		assertThat(BeanMethods.annotatedWith(type, Scheduled.class)).hasSize(1);
	}

	public interface Work {

		@Scheduled(fixedRate = 1)
		@Scheduled(fixedRate = 2)
		void run();

	}

}
