package io.submarine.cluster.benchmark.plain;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Iterator;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.core.StateMachineAdapter;

/** A map. Keeps no snapshots. */
final class MapStateMachine extends StateMachineAdapter {

	private static final byte[] NOTHING = {};

	private final Map<String, byte[]> map = new ConcurrentHashMap<>();

	private volatile long applied;

	byte[] get(String key) {
		return this.map.getOrDefault(key, NOTHING);
	}

	long applied() {
		return this.applied;
	}

	@Override
	public void onApply(Iterator entries) {
		while (entries.hasNext()) {
			Request put = PlainSerializer.request(entries.getData().duplicate());
			this.map.put(put.key(), put.value());
			this.applied = entries.getIndex();
			Closure done = entries.done();
			if (done != null) {
				done.run(Status.OK());
			}
			entries.next();
		}
	}

}
