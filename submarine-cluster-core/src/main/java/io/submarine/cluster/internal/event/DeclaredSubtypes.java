package io.submarine.cluster.internal.event;

import tools.jackson.databind.DatabindContext;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.jsontype.PolymorphicTypeValidator;

/**
 * Allows only the subtypes that a type declares, with {@code @JsonSubTypes} or by being
 * sealed. Jackson also resolves a deduced subtype by its class name. Any other name is
 * rejected before its class is loaded.
 */
final class DeclaredSubtypes extends PolymorphicTypeValidator.Base {

	private static final long serialVersionUID = 1L;

	@Override
	public Validity validateSubClassName(DatabindContext context, JavaType base, String name) {
		boolean declared = context.getConfig()
			.getSubtypeResolver()
			.collectAndResolveSubtypesByClass(context.getConfig(), context.introspectClassAnnotations(base))
			.stream()
			.anyMatch((subtype) -> subtype.getType().getName().equals(name));
		return declared ? Validity.ALLOWED : Validity.DENIED;
	}

}
