package io.submarine.cluster.internal.integration.locking;

import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

import io.submarine.cluster.LockTimeoutException;
import io.submarine.cluster.lock.ClusterLock;
import io.submarine.cluster.lock.ClusterLocked;
import io.submarine.cluster.lock.ClusterLocks;
import io.submarine.cluster.testing.PackagePrivateLock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import reactor.core.publisher.Flux;

import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.Bean;
import org.springframework.core.PriorityOrdered;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.junit.jupiter.params.provider.Arguments.arguments;
import static org.mockito.Mockito.mock;

@ExtendWith(OutputCaptureExtension.class)
class LockedMethodCheckTests {

	private final ApplicationContextRunner withoutCluster = new ApplicationContextRunner()
		.withConfiguration(AutoConfigurations.of(ClusterLockedAutoConfiguration.class));

	private final ApplicationContextRunner runner = this.withoutCluster.withBean(ClusterLocks.class,
			() -> mock(ClusterLocks.class));

	static Stream<Arguments> mistakes() {
		return Stream.of(arguments(Private.class, "The method is private"),
				arguments(Static.class, "The method is static"), arguments(Final.class, "The method is final"),
				arguments(InRecord.class, "The bean's class is final or a record"),
				arguments(ReturnsFlux.class, "The method returns a Flux"),
				arguments(BrokenKey.class, "key '#id +' is not a valid SpEL expression"),
				arguments(MisspeltKey.class,
						"uses the unknown variable #idd. The available variables are [id, p0, a0]"),
				arguments(KeyWithoutHash.class, "Write #id to refer to a method parameter"),
				arguments(ExpressionAsName.class, "name attribute '#id' looks like a SpEL expression"),
				arguments(MissingProperty.class,
						"name attribute '${missing}' is blank or contains an unresolved placeholder"),
				arguments(TwoLocks.class, "declare 2 locks"), arguments(NoUnit.class, "acquireTimeout '10' must be"),
				arguments(NoDuration.class, "acquireTimeout 'soon' must be"),
				arguments(NotInItsInterface.class, "none of its interfaces declares this method"));
	}

	@ParameterizedTest
	@MethodSource("mistakes")
	void invalidClusterLockedMethodFailsStartupWithItsNameAndTheReason(Class<?> bean, String problem) {
		this.runner.withBean(bean)
			.run((context) -> assertThat(context).getFailure()
				.hasMessageContainingAll("@ClusterLocked method " + bean.getName() + ".work", problem));
	}

	@Test
	void startupFailsForAComposedAnnotationOnAClass() {
		this.runner.withBean(LockedClass.class)
			.run((context) -> assertThat(context).getFailure().hasMessageContaining("has no effect on a class"));
	}

	@Test
	void startupFailsIfAPostProcessorDependencyIsCreatedTooEarlyToBeProxied() {
		this.runner.withBean(Valid.class)
			.withUserConfiguration(EarlyConfiguration.class)
			.run((context) -> assertThat(context).getFailure().hasMessageContainingAll("Valid.work", "'early'"));
	}

	@Test
	void startupFailsForAPackagePrivateMethodInheritedFromAnotherPackage() {
		this.runner.withBean(Inherits.class)
			.run((context) -> assertThat(context).getFailure()
				.hasMessageContainingAll("PackagePrivateLock.work", "another package"));
	}

	@Test
	void methodOfAGenericInterfaceIsAccepted() {
		this.runner.withBean("generic", Generic.class)
			.run((context) -> assertThat(AopUtils.isJdkDynamicProxy(context.getBean("generic"))).isTrue());
	}

	@Test
	void beanThatIsAPlainJdkProxyAcquiresTheLockOfItsInterface() {
		Mapper mapper = (Mapper) Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] { Mapper.class },
				(proxy, method, arguments) -> method.getName().equals("update") ? null
						: method.invoke(this, arguments));
		this.runner.withBean(Mapper.class, () -> mapper)
			// The mocked locks are never available.
			.run((context) -> assertThatExceptionOfType(LockTimeoutException.class)
				.isThrownBy(context.getBean(Mapper.class)::update)
				.withMessageContaining("'mapper'"));
	}

	@Test
	void invalidLockedMethodInAChildContextFailsStartup() {
		this.runner.run((parent) -> this.withoutCluster.withParent(parent)
			.withBean(Private.class)
			.run((child) -> assertThat(child).getFailure().hasMessageContaining("The method is private")));
	}

	@Test
	void mockedBeanWithLockedMethodsIsAcceptedWithoutAProxy() {
		this.runner.withInitializer((context) -> context.getBeanFactory().registerSingleton("mock", mock(Valid.class)))
			.run((context) -> assertThat(context).hasNotFailed());
	}

	@Test
	void selfInvocationThatCertainlyBypassesTheLockFailsStartup() {
		this.runner.withBean(CallsItself.class)
			.run((context) -> assertThat(context).getFailure().hasMessageContaining("calls this method on 'this'"));
		assertThat(SelfCalls.find(CallsItself.class, LockedMethodCheck.lockedMethods(CallsItself.class)))
			.map((call) -> call.caller() + (call.mayHoldLock() ? "?" : ""))
			.containsExactlyInAnyOrder("direct", "inLambda", "byReference", "underAnotherLock", "underAnotherKey?");
	}

	@Test
	void selfInvocationThatMayHoldTheLockLogsAWarning(CapturedOutput output) {
		this.runner.withBean(CallsItselfUnderTheLock.class).run((context) -> assertThat(context).hasNotFailed());
		assertThat(output).contains("helper calls this method on 'this'");
	}

	@Test
	void withoutAClusterMethodsRunUnlockedWithOneWarning(CapturedOutput output) {
		this.withoutCluster.withBean(Valid.class)
			.withBean(CallsItselfUnderTheLock.class)
			.run((context) -> assertThat(context.getBean(Valid.class).work()).isEmpty());
		assertThat(output.getAll()).containsOnlyOnce("run without a lock");
	}

	static class Valid {

		@ClusterLocked(name = "a")
		Optional<ClusterLock> work() {
			return ClusterLock.current();
		}

	}

	static class EarlyConfiguration {

		@Bean
		static Early early(Valid valid) {
			return new Early(valid);
		}

	}

	record Early(Valid valid) implements BeanPostProcessor, PriorityOrdered {

		@Override
		public int getOrder() {
			return 0;
		}

	}

	static class CallsItself {

		private final ObjectProvider<CallsItself> proxy;

		CallsItself(ObjectProvider<CallsItself> proxy) {
			this.proxy = proxy;
		}

		@ClusterLocked(name = "a")
		void work(String id) {
		}

		void direct() {
			work("1");
		}

		void inLambda(List<String> ids) {
			ids.forEach((id) -> work(id.strip()));
		}

		void byReference(List<String> ids) {
			ids.forEach(this::work);
		}

		@ClusterLocked(name = "b")
		void underAnotherLock() {
			work("1");
		}

		@ClusterLocked(name = "a")
		void underTheSameLock() {
			work("1");
		}

		@ClusterLocked(name = "a", key = "#from")
		void underAnotherKey(String from) {
			work("1");
		}

		void throughTheProxy() {
			this.proxy.getObject().work("1");
		}

	}

	static class CallsItselfUnderTheLock {

		@ClusterLocked(name = "a")
		void work() {
		}

		@ClusterLocked(name = "a")
		void outer() {
			helper();
		}

		private void helper() {
			work();
		}

	}

	static class Private {

		@ClusterLocked(name = "a")
		@SuppressWarnings("UnusedMethod")
		private void work() {
		}

	}

	static class Static {

		@ClusterLocked(name = "a")
		static void work() {
		}

	}

	static class Final {

		@ClusterLocked(name = "a")
		final void work() {
		}

	}

	record InRecord() {

		@ClusterLocked(name = "a")
		void work() {
		}

	}

	static class ReturnsFlux {

		@ClusterLocked(name = "a")
		Flux<String> work() {
			return Flux.empty();
		}

	}

	static class BrokenKey {

		@ClusterLocked(name = "a", key = "#id +")
		void work(long id) {
		}

	}

	static class MisspeltKey {

		@ClusterLocked(name = "a", key = "'x' + #idd")
		void work(long id) {
		}

	}

	static class KeyWithoutHash {

		@ClusterLocked(name = "a", key = "id")
		void work(long id) {
		}

	}

	static class ExpressionAsName {

		@ClusterLocked(name = "#id")
		void work(long id) {
		}

	}

	static class MissingProperty {

		@ClusterLocked(name = "${missing}")
		void work() {
		}

	}

	@ClusterLockedTests.OrderLock("7")
	static class LockedClass {

	}

	static class TwoLocks {

		@ClusterLockedTests.OrderLock("7")
		@ClusterLocked(name = "other")
		void work() {
		}

	}

	static class NoUnit {

		@ClusterLocked(name = "a", acquireTimeout = "10")
		void work() {
		}

	}

	static class NoDuration {

		@ClusterLocked(name = "a", acquireTimeout = "soon")
		void work() {
		}

	}

	static class Inherits extends PackagePrivateLock {

	}

	static class Generic implements Consumer<Long> {

		@Override
		@ClusterLocked(name = "a")
		public void accept(Long id) {
		}

	}

	static class NotInItsInterface implements Runnable {

		@Override
		public void run() {
		}

		@ClusterLocked(name = "a")
		public void work() {
		}

	}

	public interface Mapper {

		@ClusterLocked(name = "mapper")
		void update();

	}

}
