package io.submarine.cluster.internal.support;

/**
 * Names the application's listeners in log messages.
 */
public final class ListenerNames {

	private ListenerNames() {
	}

	/**
	 * Returns a name that follows the words "the listener". The class of a lambda has a
	 * generated name, so a lambda is identified by the class that declares it.
	 */
	public static String of(Object listener) {
		Class<?> type = listener.getClass();
		return type.isHidden() ? "that is declared in " + type.getNestHost().getName() : type.getName();
	}

}
