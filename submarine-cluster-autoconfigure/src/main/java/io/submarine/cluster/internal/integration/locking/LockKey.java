package io.submarine.cluster.internal.integration.locking;

import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

import org.jspecify.annotations.Nullable;

import org.springframework.beans.factory.BeanFactory;
import org.springframework.context.expression.BeanFactoryResolver;
import org.springframework.context.expression.MethodBasedEvaluationContext;
import org.springframework.core.DefaultParameterNameDiscoverer;
import org.springframework.core.ParameterNameDiscoverer;
import org.springframework.expression.ExpressionException;
import org.springframework.expression.spel.SpelNode;
import org.springframework.expression.spel.ast.CompoundExpression;
import org.springframework.expression.spel.ast.PropertyOrFieldReference;
import org.springframework.expression.spel.ast.VariableReference;
import org.springframework.expression.spel.standard.SpelExpression;
import org.springframework.expression.spel.standard.SpelExpressionParser;
import org.springframework.expression.spel.support.StandardEvaluationContext;

/**
 * Evaluates the {@code key} expression of a {@code @ClusterLocked} method, which selects
 * a separate lock for each key value. Thread-safe.
 */
final class LockKey {

	private static final ParameterNameDiscoverer NAMES = new DefaultParameterNameDiscoverer();

	private static final Set<String> OF_THE_ROOT = Set.of("method", "methodName", "target", "targetClass", "args");

	private final Method method;

	private final SpelExpression expression;

	/**
	 * Holds the property accessors and resolvers, so that all evaluations share their
	 * caches.
	 */
	private final StandardEvaluationContext shared = new StandardEvaluationContext();

	LockKey(String text, Method method, BeanFactory beans) {
		this.method = method;
		try {
			this.expression = new SpelExpressionParser().parseRaw(text);
		}
		catch (ExpressionException | IllegalStateException ex) {
			throw new IllegalArgumentException(
					"The key '%s' is not a valid SpEL expression. Cause: %s".formatted(text, ex.getMessage()), ex);
		}
		this.shared.setBeanResolver(new BeanFactoryResolver(beans));
		SpelNode root = this.expression.getAST();
		if (((root instanceof CompoundExpression) ? root.getChild(0) : root) instanceof PropertyOrFieldReference first
				&& !OF_THE_ROOT.contains(first.getName())) {
			throw new IllegalArgumentException(
					("The key '%s' is evaluated as a SpEL expression and refers to an unknown property. Write "
							+ "#%s to refer to a method parameter, or put constant text in the 'name' attribute.")
						.formatted(text, first.getName()));
		}
		checkVariables(root);
	}

	/**
	 * Rejects references to unknown variables. SpEL evaluates an unknown variable to
	 * null, so an expression such as {@code 'a-' + #typo} would silently use the same
	 * lock for all calls.
	 */
	private void checkVariables(SpelNode node) {
		if (node instanceof VariableReference) {
			String[] parameters = NAMES.getParameterNames(this.method);
			List<String> known = new ArrayList<>((parameters != null) ? List.of(parameters) : List.of());
			for (int i = 0; i < this.method.getParameterCount(); i++) {
				known.addAll(List.of("p" + i, "a" + i));
			}
			String variable = node.toStringAST().substring(1);
			if (!known.contains(variable) && !variable.equals("root") && !variable.equals("this")) {
				throw new IllegalArgumentException(
						"The key '%s' uses the unknown variable #%s. The available variables are %s.%s"
							.formatted(this.expression.getExpressionString(), variable, known, (parameters != null) ? ""
									: " To refer to parameters by name, compile with -parameters."));
			}
		}
		for (int i = 0; i < node.getChildCount(); i++) {
			checkVariables(node.getChild(i));
		}
	}

	String evaluate(@Nullable Object target, @Nullable Object[] arguments) {
		Class<?> targetClass = (target != null) ? target.getClass() : this.method.getDeclaringClass();
		Root root = new Root(this.method, this.method.getName(), target, targetClass, arguments);
		MethodBasedEvaluationContext context = new MethodBasedEvaluationContext(root, this.method, arguments, NAMES);
		this.shared.applyDelegatesTo(context);
		Object key = this.expression.getValue(context);
		if (key == null) {
			throw new IllegalArgumentException(
					"The key '%s' evaluated to null.".formatted(this.expression.getExpressionString()));
		}
		return KeyNames.of(key);
	}

	/**
	 * The {@code #root} object of a key expression. Its properties have the same names as
	 * in {@code @Cacheable} expressions.
	 */
	@SuppressWarnings("ArrayRecordComponent") // Roots are never compared.
	record Root(Method method, String methodName, @Nullable Object target, Class<?> targetClass,
			@Nullable Object[] args) {
	}

}
